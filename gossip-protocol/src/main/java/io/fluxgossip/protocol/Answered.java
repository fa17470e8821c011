package io.fluxgossip.protocol;

import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.message.Message;
import java.util.List;

/** The answer to an exchange that a peer started, with the effects that it had here. */
public record Answered(Message.Answer answer, List<Effect> effects) {}
