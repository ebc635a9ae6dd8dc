// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import io.jangada.cli.client.ClientOptions;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command of the chart's jobs. Only the chart calls it. */
@Command(name = "kubernetes-rollout", hidden = true, description = "Bring the pods and members of a Helm release up to date. The chart runs this command.", mixinStandardHelpOptions = true)
public final class RolloutCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Option(names = "--release", required = true, paramLabel = "NAME", description = "The Helm release.")
    private String release = "";

    @Option(names = "--members", required = true, paramLabel = "N", description = "Desired number of members.")
    private int wanted;

    @Option(names = "--peer-url", required = true, paramLabel = "URL", description = "A pod's peer URL. Repeat the flag for each pod that the Helm release can have, starting with pod 0.")
    private List<String> peerUrls = new ArrayList<>();

    @Option(names = "--service-account", required = true, paramLabel = "DIRECTORY", description = "Directory with the pod's service account files.")
    private Path account = Path.of("");

    @Option(names = "--shrink", description = "Only remove the members of the pods that exceed --members. This step runs before their pods are deleted.")
    private boolean shrinks;

    @Option(names = "--continuous-backup", paramLabel = "DEPLOYMENT", description = "At the end, wait until this continuous backup works.")
    private String backup = "";

    /** Flags that picocli will set. */
    public RolloutCommand() {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (wanted < 1 || wanted > peerUrls.size()) {
            throw CommandFailure
                    .badArguments("--members is " + wanted + ", but must be 1 to " + peerUrls.size()
                            + ", the number of peer URLs");
        }
        var objects = ReleaseObjects.of(release, account, System.getenv());
        var members = new Members(client, peerUrls);
        new Rollout(objects, members).run(seen -> {
            var rules = new RolloutRules(seen, wanted, members::ids);
            Step step = shrinks ? rules.shrink() : rules.rollOut();
            return step instanceof Step.Done && !backup.isEmpty()
                    ? objects.backup(backup).step()
                    : step;
        });
        return 0;
    }
}
