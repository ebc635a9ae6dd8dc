// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.LeaseKeepAliveResponse;
import io.jangada.cli.answer.LeaseAnswer;
import io.jangada.cli.client.ClientOptions;
import io.jangada.cli.client.LeaseRenewals;
import io.jangada.cli.print.Format;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Renews a lease until it ends. */
@Command(name = "keep-alive", description = "Keep renewing a lease until you press Ctrl-C or the lease is revoked.", mixinStandardHelpOptions = true)
final class LeaseKeepAliveCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Option(names = "--once", description = "Renew once and exit.")
    private boolean once;

    @Parameters(paramLabel = "ID", arity = "0..*", description = "Hexadecimal lease ID.")
    private List<String> arguments = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Arguments.exactly(1, arguments, "lease keep-alive command needs lease ID as argument");
        long id = GoNumbers.lease(arguments.getFirst(), "bad lease ID arg");
        return LeaseQuestion.run(client, (etcd, printer) -> {
            var renewals = new LeaseRenewals(etcd, id);
            LeaseKeepAliveResponse response = renewals.renew();
            if (once && response.getTTL() <= 0) {
                throw CommandFailure
                        .badConnection("etcdserver: requested lease not found");
            }
            while (response.getTTL() > 0) {
                printer.print(LeaseAnswer.kept(response));
                if (once) {
                    return;
                }
                renewals.awaitNext();
                response = renewals.renew();
            }
            if (printer.format() == Format.SIMPLE) {
                printer.say("lease " + GoText.lease(id) + " expired or revoked.");
            }
        });
    }
}
