// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.cli.client.ClientOptions;
import io.jangada.cli.doctor.ClusterChecks;
import io.jangada.cli.doctor.Findings;
import io.jangada.cli.doctor.Survey;
import io.jangada.cli.internal.space.SpaceFindings;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Checks a running cluster. {@code doctor server} has the flags of a member, so the program handles it beside {@code server}. */
@Command(name = "doctor", description = {
    "Diagnose a cluster, or a member before it starts, and suggest fixes.",
    "",
    "jangada doctor               checks a running cluster: quorum, peers, lag, disks, space, alarms,",
    "                             certificates, pauses, versions, load, clocks, split brain, standby",
    "jangada doctor server FLAGS  checks that a member can start on this machine with these flags",
    "                             and environment variables: data, disk, clock, open files, ports,",
    "                             host names, certificates, and whether the cluster accepts it",
    "",
    "Exit code: 0 if healthy, 1 for a problem, 2 for a wrong password or no endpoints, 3 for warnings only."}, mixinStandardHelpOptions = true)
public final class DoctorCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        return client.run((etcd, printer) -> {
            Survey survey = Survey.of(etcd);
            Findings findings = SpaceFindings.explained(new ClusterChecks(survey).findings(),
                    survey, etcd);
            printer.print(findings);
            if (findings.exitCode() != 0) {
                throw CommandFailure.ofProgram("", findings.exitCode());
            }
        });
    }
}
