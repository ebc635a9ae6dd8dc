// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code jangada demo}: chooses the ports and flags of three members, and runs the {@link Demo} with them. */
@Command(name = "demo", description = "Run a local three-member cluster with the web console.", mixinStandardHelpOptions = true)
public final class DemoCommand implements Callable<Integer> {
    @Option(names = "--data-dir", paramLabel = "DIR", defaultValue = "jangada-demo", description = "Directory for the members' data and logs (default: ${DEFAULT-VALUE}).")
    private Path folder = Path.of("jangada-demo");

    @Override
    public Integer call() throws IOException, InterruptedException {
        Files.createDirectories(folder);
        List<DemoMember.Address> addresses = DemoPorts.choose(folder);
        List<Integer> listenPeerPorts = DemoPorts.oneMoreForEach(addresses);
        var setups = new ArrayList<MemberSetup>();
        for (int i = 0; i < addresses.size(); i++) {
            setups.add(setup(addresses.get(i), listenPeerPorts.get(i), addresses));
        }
        new Demo(folder, setups).run();
        return 1; // All members have stopped without a request.
    }

    private MemberSetup setup(DemoMember.Address address, int listenPeerPort,
            List<DemoMember.Address> all) {
        Path program = Path.of(System.getProperty("jangada.home", "."), "bin", "jangada");
        var command = new ArrayList<>(List.of(program.toString(), "server", "--console", "on"));
        command.addAll(DemoMember.flags(folder, address, listenPeerPort, all));
        return new MemberSetup(address.name(), address.clientPort(), address.peerPort(),
                listenPeerPort, command, folder.resolve(address.name() + ".log"));
    }
}
