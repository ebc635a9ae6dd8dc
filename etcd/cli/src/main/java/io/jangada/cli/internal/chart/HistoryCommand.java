// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.cli.client.ClientOptions;
import io.jangada.server.internal.health.Report;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Side;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Tells the CronJob whose snapshots it saves. The cluster ID cannot: a reinstalled release has the same one. Only the chart calls it. */
@Command(name = "kubernetes-history", hidden = true, description = "Print the cluster's history ID, or nothing if it has none. The chart runs this command.", mixinStandardHelpOptions = true)
public final class HistoryCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    /** Flags that picocli will set. */
    public HistoryCommand() {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        return client.run((etcd, _) -> histories(etcd).forEach(System.out::println));
    }

    /* A snapshot can come from any member with a quorum, so these must agree. A member that has lost the ID reports 0. */
    private static Set<String> histories(EtcdClient etcd) {
        Set<String> histories = new TreeSet<>();
        List<String> failures = new ArrayList<>();
        for (String endpoint : etcd.endpoints()) {
            try {
                long history = history(etcd, endpoint);
                if (history != 0) {
                    histories.add(String.format(Locale.ROOT, "%016x", history));
                }
            } catch (StatusRuntimeException failed) {
                failures.add(endpoint + ": " + Calls.text(failed));
            }
        }
        if (failures.size() == etcd.endpoints().size()) {
            throw CommandFailure.error("no member with a quorum has responded:", failures);
        }
        if (histories.size() > 1) {
            throw CommandFailure.error("the members have the different history IDs " + histories
                    + " (split brain): run jangada doctor");
        }
        return histories;
    }

    private static long history(EtcdClient etcd, String endpoint) {
        etcd.kv(endpoint)
                .range(RangeRequest.newBuilder().setKey(Side.ZERO).setCountOnly(true).build());
        return Report.parse(etcd.findings(endpoint))
                .orElseThrow(() -> Calls.notYet("cannot read the member's health report"))
                .lineage().origin().history();
    }
}
