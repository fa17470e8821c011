package io.fluxgossip.rsocket.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.AgreementView;
import io.fluxgossip.protocol.message.CodedSymbol;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Dropped;
import io.fluxgossip.protocol.message.HashedVersion;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message.Answer;
import io.fluxgossip.protocol.message.Message.Exchange;
import io.fluxgossip.protocol.message.Message.IndirectAck;
import io.fluxgossip.protocol.message.Message.PingReq;
import io.fluxgossip.protocol.message.Message.Push;
import io.fluxgossip.protocol.message.Message.ReceiptAnswer;
import io.fluxgossip.protocol.message.Message.ReceiptRequest;
import io.fluxgossip.protocol.message.Message.SketchRequest;
import io.fluxgossip.protocol.message.Message.State;
import io.fluxgossip.protocol.message.Message.StateRequest;
import io.fluxgossip.protocol.message.Message.StateSketchRequest;
import io.fluxgossip.protocol.message.Message.StateSymbols;
import io.fluxgossip.protocol.message.Message.Symbols;
import io.fluxgossip.protocol.message.PiggybackedUpdates;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.message.SketchKey;
import io.fluxgossip.protocol.message.Summary;
import io.fluxgossip.rsocket.wire.Frame.Challenge;
import io.fluxgossip.rsocket.wire.Frame.Greeting;
import io.fluxgossip.rsocket.wire.Frame.Proof;
import io.fluxgossip.rsocket.wire.Frame.Refusal;
import io.fluxgossip.rsocket.wire.Frame.Tell;
import io.fluxgossip.rsocket.wire.Frame.Welcome;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Pins the bytes that released nodes send. Changing them requires a new protocol version. */
class GoldenFrameTest {

    private static final NodeId ANN = new NodeId("ann", 300);
    private static final NodeId BOB = new NodeId("bob", 0);
    private static final Digest DIGEST = Digest.of(ANN, 0x0102030405060708L);
    private static final Delta DELTA = Delta.of(
            new Segment(ANN, 256, 600, List.of(entry("k", "v", 257, ANN), entry("d", null, 512, ANN))),
            new Segment(BOB, 0, 1, List.of(entry("", "", 1, BOB))));

    private static final PiggybackedUpdates MEMBER_UPDATES = new PiggybackedUpdates(
            0x0102030405060708L,
            300,
            List.of(
                    MemberState.of(ANN, "10.0.0.7:7400", Map.of("zone", "b", "rack", "7")),
                    new MemberState(BOB, 2, MemberStatus.SUSPECTED, ANN, "", Map.of("", "x")),
                    new MemberState(ANN, 0, MemberStatus.FAILED, BOB, "", Map.of("up", "")),
                    new MemberState(BOB, 0, MemberStatus.LEFT, BOB, "", Map.of())));

    private static final SketchKey KEY = new SketchKey(0x0102030405060708L, 1);
    private static final List<CodedSymbol> SYMBOLS = List.of(new CodedSymbol(1, -1, 0x0102030405060708L, -2));

    private static final String KEY_HEX = "0807060504030201 0100000000000000";
    private static final String SYMBOLS_HEX = "0100000000000000 ffffffffffffffff 0807060504030201 feffffff";
    private static final String HASH_HEX = "000102030405060708090a0b0c0d0e0f".repeat(2);
    private static final String DIGEST_HEX = "0a03616e6e 10ac02 190807060504030201";
    private static final String ANN_HEX = "0a03616e6e 10ac02 190001000000000000 20d802";
    private static final String BOB_HEX = "0a03626f62 2001";
    private static final String ENTRIES_OF_ANN = "2a08 0a016b 120176 1801" + "2a06 0a0164 18ff01";
    private static final String ENTRIES_OF_BOB = "2a04 1200 1801";
    private static final String MEMBER_UPDATES_HEX = "127f 090807060504030201 10ac02"
            + "1a30 0a03616e6e 10ac02 3a0d31302e302e302e373a37343030 4209 0a047261636b 120137 4209 0a047a6f6e65 120162"
            + "50ff01"
            + "1a19 0a03626f62 1802 2001 2a03616e6e 30ac02 4203 120178 50ff01"
            + "1a18 0a03616e6e 10ac02 2002 2a03626f62 4204 0a027570 50ff01"
            + "1a0a 0a03626f62 2003 50ff01";

    @Test
    void push() {
        golden(
                new Tell(new Push("t", DELTA)),
                "0a3a 0a0174 1226" + ANN_HEX + ENTRIES_OF_ANN + "120d" + BOB_HEX + ENTRIES_OF_BOB);
    }

    @Test
    void pushWithHopCount() {
        golden(
                new Tell(new Push("t", DELTA, 300)),
                "0a3d 0a0174 1226" + ANN_HEX + ENTRIES_OF_ANN + "120d" + BOB_HEX + ENTRIES_OF_BOB + "18ac02");
    }

    @Test
    void pushForARelay() {
        golden(
                new Tell(new Push("t", DELTA, 0, true)),
                "0a3c 0a0174 1226" + ANN_HEX + ENTRIES_OF_ANN + "120d" + BOB_HEX + ENTRIES_OF_BOB + "2001");
    }

    @Test
    void pushWithDormantTombstones() {
        List<DormantTombstone> deleted =
                List.of(new DormantTombstone(0x0102030405060708L, 258), new DormantTombstone(-1, 600));
        Segment segment = new Segment(ANN, 256, 600, List.of(entry("k", "v", 257, ANN)), deleted, 300);
        golden(
                new Tell(new Push("t", Delta.of(segment))),
                "0a4e 0a0174 1249" + ANN_HEX + "2a08 0a016b 120176 1801"
                        + "3220 0807060504030201 0201000000000000 ffffffffffffffff 5802000000000000"
                        + "392c01000000000000");
    }

    @Test
    void pushWithOversizedEntryOmitted() {
        Segment segment = new Segment(
                ANN, 256, 600, List.of(entry("k", "v", 257, ANN)), List.of(), 0, List.of(258L), Dropped.NOTHING, 0, 0);
        golden(
                new Tell(new Push("t", Delta.of(segment))),
                "0a2d 0a0174 1228" + ANN_HEX + "2a08 0a016b 120176 1801" + "4208 0201000000000000");
    }

    @Test
    void pushThatEndsWithinAStep() {
        Segment segment = new Segment(ANN, 256, 600, List.of(entry("k", "v", 257, ANN)))
                .withHorizon(610)
                .withLastStep(608);
        golden(
                new Tell(new Push("t", Delta.of(segment))),
                "0a27 0a0174 1222" + ANN_HEX + "2a08 0a016b 120176 1801" + "580a 6003");
    }

    @Test
    void exchangeWithChangedWatermarks() {
        DigestRequest changed = new DigestRequest.Changed("t", 1, DIGEST, new Fingerprint(2, -1));
        golden(
                new Tell(new Exchange(List.of(changed))),
                "1237 0a35 0a0174 4230 090100000000000000 1211" + DIGEST_HEX
                        + "1a12 090200000000000000 11ffffffffffffffff");
    }

    @Test
    void exchangeWithOutrightCompare() {
        DigestRequest compare = new DigestRequest.Compare("t", new Fingerprint(1, 0), true, AgreementView.NONE);
        golden(new Tell(new Exchange(List.of(compare))), "1212 0a10 0a0174 1209 090100000000000000 5801");
    }

    @Test
    void exchangeWithAFilter() {
        DigestRequest filter = new DigestRequest.Filter("t", 2, 7, Bytes.utf8("ab"), new Fingerprint(1, 0));
        golden(
                new Tell(new Exchange(List.of(filter))),
                "1221 0a1f 0a0174 4a1a 090200000000000000 1007 1a026162 2209 090100000000000000");
    }

    @Test
    void answerToAFilter() {
        golden(
                new Tell(new Answer(List.of(new DigestResponse.Found("t", DELTA, true)))),
                "1a40 0a3e 0a0174 3a39" + "0a26" + ANN_HEX + ENTRIES_OF_ANN + "0a0d" + BOB_HEX + ENTRIES_OF_BOB
                        + "1001");
    }

    @Test
    void answerThatBeginsASketch() {
        golden(
                new Tell(new Answer(List.of(new DigestResponse.Sketched("t", KEY, 300, SYMBOLS, 0)))),
                "1a3a 0a38 0a0174 4233 0a10" + KEY_HEX + "10ac02 1a1c" + SYMBOLS_HEX);
    }

    @Test
    void exchangeThatNamesOriginsByHash() {
        DigestRequest hashed = new DigestRequest.Hashed("t", KEY, new TreeMap<>(Map.of(-1L, 0x0102030405060708L)));
        golden(
                new Tell(new Exchange(List.of(hashed))),
                "122b 0a29 0a0174 5224 0a10" + KEY_HEX + "1210 ffffffffffffffff 0807060504030201");
    }

    @Test
    void digestByHashes() {
        golden(
                new Tell(new Exchange(List.of(new DigestRequest.Listing("t", KEY)))),
                "1219 0a17 0a0174 6212 0a10" + KEY_HEX);
        golden(
                new Tell(new Answer(List.of(new DigestResponse.Listed("t", KEY, new TreeMap<>(Map.of(-1L, 1L)), 0)))),
                "1a2b 0a29 0a0174 4a24 0a10" + KEY_HEX + "1210 ffffffffffffffff 0100000000000000");
    }

    @Test
    void sketchRequest() {
        golden(new Tell(new SketchRequest("t", KEY, 300)), "6a18 0a0174 1210" + KEY_HEX + "18ac02");
    }

    @Test
    void symbols() {
        golden(new Tell(new Symbols("t", 300, SYMBOLS, true)), "7226 0a0174 10ac02 1a1c" + SYMBOLS_HEX + "2001");
    }

    @Test
    void stateSketchRequest() {
        golden(
                new Tell(new StateSketchRequest("t", KEY, 0x0102030405060708L)),
                "7a1e 0a0174 1210" + KEY_HEX + "190807060504030201");
    }

    @Test
    void stateSymbols() {
        golden(new Tell(new StateSymbols("t", 300, SYMBOLS, true)), "820126 0a0174 10ac02 1a1c" + SYMBOLS_HEX + "2001");
    }

    @Test
    void exchangeThatAsksForWritesAndOffersSome() {
        List<HashedVersion> wanted = List.of(new HashedVersion(-1, 0x0102030405060708L));
        List<HashedVersion> offered = List.of(new HashedVersion(2, 1));
        golden(
                new Tell(new Exchange(List.of(new DigestRequest.Writes("t", KEY, wanted, offered)))),
                "123d 0a3b 0a0174 6a36 0a10" + KEY_HEX + "1210 ffffffffffffffff 0807060504030201"
                        + "1a10 0200000000000000 0100000000000000");
    }

    @Test
    void answerWithForgotResponse() {
        golden(new Tell(new Answer(List.of(new DigestResponse.Forgot("t")))), "1a07 0a05 0a0174 3200");
    }

    @Test
    void exchangeWithSummary() {
        golden(
                new Tell(new Exchange(List.of(), new Summary(300, 0x0102030405060708L), PiggybackedUpdates.NONE)),
                "120c 190807060504030201 20ac02");
    }

    @Test
    void answerToASummaryOfManyTopics() {
        List<Long> parts = Collections.nCopies(Summary.PARTS, 1L);
        golden(
                new Tell(new Answer(List.of(), true, parts, PiggybackedUpdates.NONE, 0)),
                "1a8510 1801 2a8010" + "0100000000000000".repeat(Summary.PARTS));
    }

    @Test
    void answerToASummary() {
        golden(new Tell(new Answer(List.of(), true, PiggybackedUpdates.NONE)), "1a02 1801");
    }

    @Test
    void exchange() {
        golden(
                new Tell(new Exchange(List.of(
                        new DigestRequest.Compare("t", new Fingerprint(1, -1)),
                        new DigestRequest.Full("t", DIGEST, 0),
                        new DigestRequest.Fragment("t", DIGEST)))),
                "124d" + "0a17 0a0174 1212 090100000000000000 11ffffffffffffffff" + "0a18 0a0174 1a13 0a11" + DIGEST_HEX
                        + "0a18 0a0174 2213 0a11" + DIGEST_HEX);
    }

    @Test
    void answer() {
        golden(
                new Tell(new Answer(List.of(
                        new DigestResponse.Differs("t", DIGEST, 0),
                        new DigestResponse.Diverged("t", 0),
                        new DigestResponse.Lacking("t", DELTA, true, DIGEST)))),
                "1a74" + "0a18 0a0174 1213 0a11" + DIGEST_HEX + "0a05 0a0174 1a00" + "0a51 0a0174 224c 0a26" + ANN_HEX
                        + ENTRIES_OF_ANN + "0a0d" + BOB_HEX + ENTRIES_OF_BOB + "1001 1a11" + DIGEST_HEX);
    }

    @Test
    void exchangeWithMemberUpdates() {
        golden(
                new Tell(new Exchange(List.of(new DigestRequest.Fragment("t", DIGEST)), Summary.NONE, MEMBER_UPDATES)),
                "129b01" + "0a18 0a0174 2213 0a11" + DIGEST_HEX + MEMBER_UPDATES_HEX);
    }

    @Test
    void answerWithMemberUpdates() {
        golden(
                new Tell(new Answer(List.of(new DigestResponse.Diverged("t", 0)), false, MEMBER_UPDATES)),
                "1a8801" + "0a05 0a0174 1a00" + MEMBER_UPDATES_HEX);
    }

    @Test
    void pingReq() {
        golden(new Tell(new PingReq(ANN)), "5a08 0a03616e6e 10ac02");
        golden(new Tell(new PingReq(BOB)), "5a05 0a03626f62");
    }

    @Test
    void indirectAck() {
        golden(new Tell(new IndirectAck(ANN)), "6208 0a03616e6e 10ac02");
    }

    @Test
    void receipt() {
        golden(new Tell(new ReceiptRequest(1, "t", BOB, 2)), "9a0113 0801 120174 1a03626f62 290200000000000000");
        golden(new Tell(new ReceiptAnswer(300, Receipt.HELD, 0)), "a20103 08ac02");
        golden(new Tell(new ReceiptAnswer(1, Receipt.GAP, 2)), "a2010d 0801 1002 190200000000000000");
    }

    @Test
    void stateRequest() {
        golden(new Tell(new StateRequest("t", DIGEST)), "2216 0a0174 1211" + DIGEST_HEX);
    }

    @Test
    void state() {
        golden(
                new Tell(new State("t", DELTA, DELTA, true)),
                "2a73 0a0174 1226" + ANN_HEX + ENTRIES_OF_ANN + "120d" + BOB_HEX + ENTRIES_OF_BOB + "1801" + "2226"
                        + ANN_HEX + ENTRIES_OF_ANN + "220d" + BOB_HEX + ENTRIES_OF_BOB);
    }

    @Test
    void aValueWithATimeToLive() {
        Entry entry = new Entry(Bytes.utf8("k"), Bytes.utf8("v"), new Version(257, ANN), 300);
        golden(
                new Tell(new Push("t", Delta.of(new Segment(ANN, 256, 600, List.of(entry))))),
                "0a26 0a0174 1221" + ANN_HEX + "2a0b 0a016b 120176 1801 20ac02");
    }

    @Test
    void challenge() {
        golden(new Challenge(1, Bytes.wrap(HexFormat.of().parseHex(HASH_HEX))), "8a0124 0801 1220" + HASH_HEX);
    }

    @Test
    void proof() {
        golden(new Proof(Bytes.wrap(HexFormat.of().parseHex(HASH_HEX))), "920122 0a20" + HASH_HEX);
    }

    @Test
    void helloAfterChallenge() {
        Hello hello = new Hello("shop", 1, MemberState.of(BOB, "", Map.of()));
        Bytes opening = Bytes.wrap(HexFormat.of().parseHex(HASH_HEX));
        golden(new Greeting(hello, opening), "3234 0a0473686f70 1001 1a08 0a03626f62 50ff01 2220" + HASH_HEX);
        golden(new Welcome(hello, opening), "3a34 0a0473686f70 1001 1a08 0a03626f62 50ff01 2220" + HASH_HEX);
    }

    @Test
    void hello() {
        golden(
                new Greeting(new Hello("shop", 1, MemberState.of(ANN, "10.0.0.7:7400", Map.of()))),
                "3224 0a0473686f70 1001 1a1a 0a03616e6e 10ac02 3a0d31302e302e302e373a37343030 50ff01");
    }

    @Test
    void helloWithMaxMessageBytes() {
        golden(
                new Greeting(new Hello("shop", 1, MemberState.of(ANN, "", Map.of()), 300)),
                "3218 0a0473686f70 1001 1a0b 0a03616e6e 10ac02 50ff01 28ac02");
    }

    @Test
    void helloOfANodeThatHasNotFoundACluster() {
        golden(
                new Greeting(new Hello("shop", 1, MemberState.joining(ANN, "", Map.of()))),
                "3217 0a0473686f70 1001 1a0d 0a03616e6e 10ac02 4801 50ff01");
    }

    @Test
    void welcome() {
        golden(
                new Welcome(new Hello("shop", 1, MemberState.of(ANN, "", Map.of()))),
                "3a15 0a0473686f70 1001 1a0b 0a03616e6e 10ac02 50ff01");
    }

    @Test
    void refusal() {
        golden(new Refusal("no"), "4204 0a026e6f");
        golden(new Refusal("no", ConnectionRefusedException.Reason.NOT_ADMITTED), "4206 0a026e6f 1004");
    }

    private static Entry entry(String key, @Nullable String value, long timestamp, NodeId origin) {
        return new Entry(Bytes.utf8(key), value == null ? null : Bytes.utf8(value), new Version(timestamp, origin));
    }

    /**
     * Asserts that the frame is encoded as these bytes, and decoded from them.
     *
     * @param hex the bytes in hexadecimal; spaces are ignored
     */
    private static void golden(Frame frame, String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
        assertThat(HexFormat.of().formatHex(Wire.bytes(frame)))
                .isEqualTo(HexFormat.of().formatHex(bytes));
        assertThat(Wire.frame(bytes)).isEqualTo(frame);
    }
}
