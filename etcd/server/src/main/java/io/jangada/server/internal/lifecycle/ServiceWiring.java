// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import com.google.gson.JsonObject;
import io.jangada.network.HostPort;
import io.jangada.raftnode.Answerer;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.internal.auth.Tokens;
import io.jangada.server.internal.cluster.ClusterChanges;
import io.jangada.server.internal.console.Console;
import io.jangada.server.internal.duties.LazyMember;
import io.jangada.server.internal.health.Checkup;
import io.jangada.server.internal.health.FormerPeers;
import io.jangada.server.internal.health.MemberView;
import io.jangada.server.internal.health.RecentClients;
import io.jangada.server.internal.health.Report;
import io.jangada.server.internal.health.ReportService;
import io.jangada.server.internal.health.StandbyFacts;
import io.jangada.server.internal.leader.LeaderCalls;
import io.jangada.server.internal.leader.LeaderDesk;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.member.Reach;
import io.jangada.server.internal.protocol.ServerQuestionHandler;
import io.jangada.server.internal.trace.Sampler;
import io.jangada.server.internal.trace.Timelines;
import io.jangada.server.internal.trace.TraceStore;
import java.util.List;
import java.util.stream.Stream;

/** The fourth step of a start: the answers to other members' questions, and the parts of the clients' services. For the starting thread. */
record ServiceWiring(SharedParts shared, OpenPorts ports, StartedGroup group) {

    /** Lets the member answer its peers, and returns what the services for clients share. */
    ClientServices.Parts wire(Tokens tokens, Sampler sampler) {
        LocalMember member = group.member();
        RaftHost host = group.data().host();
        EventLoop loop = shared.threads().requestLoop();
        Console console = ports.console();
        ReportService reports = judgeHealth();
        LeaderDesk desk = new LeaderDesk(member, group.leases(),
                new ClusterChanges(member, id -> Reach.reaches(host, id)));
        TraceStore traces = new TraceStore();
        Timelines timelines = new Timelines(traces, member.node(), host::ask, member::name, loop,
                shared.threads().clock(), shared.platform().newRandom());
        LazyMember lazy = new LazyMember(member.node(), loop, member::nanos);
        Answerer answerer = new ServerQuestionHandler(member.node(), shared.threads().clock(),
                desk::answerPeer, console.attach(member, host.network()),
                reports.checkup()::peerChanged);
        host.answerWith((from, question, reply) -> {
            var _ = lazy.read(); // The console and traces show what this member does.
            answerer.answer(from, question, reply);
        });
        console.show(traces);
        ports.channels().resolveWith(tokens);
        return new ClientServices.Parts(member, shared.auth(), tokens,
                new LeaderCalls(member, desk, host::ask), shared.restrictions(),
                group.corruption(), host::ask, traces, timelines, sampler, reports,
                lazy, group.data()::origin);
    }

    /* The metrics, the console and the doctor all show this one judgement. */
    private ReportService judgeHealth() {
        RecentClients clients = new RecentClients(shared.scheduler()::clients,
                group.member()::nanos);
        Checkup checkup = Checkup.start(group.member(), group.data().host(), shared.tls().opened(),
                group.data().home()::dialsWithTls, shared.threads().background(),
                shared.scheduler(), clients, watchFormerPeers());
        ReportService reports = new ReportService(checkup, clients,
                () -> shared.auth().state().enabled());
        shared.metrics().attachHealth(() -> checkup.latest(Checkup.Reader.METRICS).gauges());
        shared.metrics().attachOrigin(group.data().identity().clusterId(),
                () -> group.data().origin()
                        .inHistory(GroupInternals.of(group.member().node()).history()));
        shared.metrics().attachStandby(() -> StandbyFacts.lag(shared.restrictions().standby(),
                shared.platform().wallClock().instant()));
        shared.metrics().attachLoad(shared.scheduler()::load);
        ports.console().showClients(reports::topJson);
        ports.console().showHealth(
                () -> checkup.latestToShow().map(Report::json).orElseGet(JsonObject::new));
        ports.site().showFindings(reports::forAnyone);
        ports.site().showView(() -> MemberView.of(group.member().config().name(),
                group.data().identity().clusterId(), group.data().origin(), group.member().status())
                .json());
        return reports;
    }

    private FormerPeers watchFormerPeers() {
        OpenData data = group.data();
        FormerPeers peers = new FormerPeers(group.member().loop(), data.identity().clusterId(),
                data::origin, data.home()::ask);
        peers.watch(initialAddresses());
        return peers;
    }

    /** The peer addresses from the member's first start, and from {@code --initial-cluster}. */
    private List<HostPort> initialAddresses() {
        return Stream.concat(
                group.data().identity().peerUrls().values().stream().flatMap(List::stream)
                        .flatMap(ServiceWiring::parsed),
                shared.config().initialCluster().values().stream().flatMap(List::stream))
                .map(ServerUrl::address).distinct().toList();
    }

    private static Stream<ServerUrl> parsed(String url) {
        try {
            return Stream.of(ServerUrl.parse("identity", url));
        } catch (ConfigException _) {
            return Stream.empty(); // No member can run there.
        }
    }
}
