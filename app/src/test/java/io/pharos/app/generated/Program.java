package io.pharos.app.generated;

import io.pharos.app.generated.cluster.Outage;
import io.pharos.app.generated.cluster.Topology;
import io.pharos.app.generated.step.Step;
import java.util.List;
import java.util.Map;

/** Steps, and the servers that they run on. The final steps follow them in every run. */
record Program(Topology topology, Outage outage, Map<String, String> settings, List<Step> steps) {
    /** Files so small that a program fills several. */
    static final Map<String, String> SMALL_FILES = Map.of(
            "mappedFileSizeCommitLog", "65536",
            "mappedFileSizeConsumeQueue", "200",
            "mapperFileSizeBatchConsumeQueue", "460");

    /** A program in which all servers run at the start. */
    Program(Topology topology, Map<String, String> settings, List<Step> steps) {
        this(topology, Outage.NONE, settings, steps);
    }

    /** The program with only the steps at these indexes. */
    Program keeping(List<Integer> indexes) {
        return new Program(
                topology, outage, settings, indexes.stream().map(steps::get).toList());
    }
}
