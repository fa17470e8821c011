package io.fluxgossip.examples.cli;

import io.fluxgossip.MemberTopics;
import io.fluxgossip.model.TopicInfo;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The command {@code gossip topics}. Members that differ in the kind or mode of a topic get separate rows. */
@Command(name = "topics", description = "Lists the topics that the members of a running cluster have open.")
final class TopicsCommand extends ObserverCommand {

    @Override
    int run(ObservedCluster observed, Output out) {
        Map<List<Object>, List<TopicInfo>> groups = observed.reports().stream()
                .flatMap(report -> report.topics().stream())
                .sorted(Comparator.comparing(TopicInfo::name))
                .collect(Collectors.groupingBy(
                        topic -> List.of(topic.name(), topic.kind(), topic.isOrdered(), topic.mode()),
                        LinkedHashMap::new,
                        Collectors.toList()));
        out.table(
                groups.values().stream().map(group -> row(group, observed)).toList(),
                "name",
                "kind",
                "mode",
                "members",
                "keys",
                "bytes",
                "lacking");
        return 0;
    }

    private static ObjectNode row(List<TopicInfo> reports, ObservedCluster observed) {
        TopicInfo largest = Collections.max(reports, Comparator.comparingLong(TopicInfo::keys));
        ObjectNode row = Output.row()
                .put("name", largest.name())
                .put("kind", largest.isOrdered() ? "ordered" : ObservedCluster.nameOf(largest.kind()))
                .put("mode", largest.mode())
                .put("members", reports.size())
                .put("keys", largest.keys())
                .put("bytes", largest.bytes());
        ArrayNode lacking = row.putArray("lacking");
        observed.reports().stream()
                .filter(report -> report.status() == MemberTopics.Status.REPORTED)
                .filter(report -> report.topics().stream()
                        .noneMatch(topic ->
                                topic.name().equals(largest.name()) && (topic.isOrdered() || !largest.isOrdered())))
                .forEach(report -> lacking.add(report.member().name()));
        return row;
    }
}
