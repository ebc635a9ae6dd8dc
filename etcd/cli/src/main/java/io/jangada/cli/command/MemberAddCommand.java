// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.cli.answer.MemberAddAnswer;
import io.jangada.cli.client.ClientOptions;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds a member. */
@Command(name = "add", description = "Add a member to the cluster. Run this command before you start the new member.", mixinStandardHelpOptions = true)
final class MemberAddCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Option(names = "--peer-urls", split = ",", paramLabel = "URL", description = "Comma-separated peer URLs.")
    private List<String> peerUrls = List.of();

    @Option(names = "--learner", description = "Add a non-voting learner.")
    private boolean learner;

    @Parameters(paramLabel = "NAME", arity = "0..*", description = "Member name.")
    private List<String> arguments = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (arguments.size() != 1) {
            throw CommandFailure.badArguments(
                    arguments.isEmpty() ? "member name not provided" : tooMany());
        }
        if (peerUrls.stream().allMatch(String::isEmpty)) {
            throw CommandFailure.badArguments("member peer urls not provided");
        }
        peerUrls.forEach(MemberAddCommand::check);
        MemberAddRequest request = MemberAddRequest.newBuilder().addAllPeerURLs(peerUrls)
                .setIsLearner(learner).build();
        return client.run((etcd, printer) -> printer.print(new MemberAddAnswer(
                arguments.getFirst(), etcd.cluster().memberAdd(request))));
    }

    private String tooMany() {
        return "too many arguments" + arguments.stream()
                .filter(one -> one.toLowerCase(Locale.ROOT).startsWith("http"))
                .map(url -> ", did you mean --peer-urls=" + url).collect(Collectors.joining());
    }

    private static void check(String url) {
        if (!url.matches("(https?|unixs?)://.+")) {
            throw CommandFailure
                    .error("URL scheme must be http, https, unix, or unixs: " + url);
        }
    }
}
