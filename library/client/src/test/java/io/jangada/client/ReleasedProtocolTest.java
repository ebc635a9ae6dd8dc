// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.internal.AdminAnswers;
import io.jangada.client.internal.AdminCall;
import io.jangada.client.internal.AdminCall.Verb;
import io.jangada.client.internal.ClientMessage;
import io.jangada.client.internal.Failure;
import io.jangada.client.internal.Frames;
import io.jangada.client.internal.HostAddress;
import io.jangada.client.internal.Operation;
import io.jangada.client.internal.Outcome;
import io.jangada.client.internal.Placement;
import io.jangada.client.internal.PlanSummary;
import io.jangada.network.HostPort;
import io.jangada.raft.RoleName;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.GroupExport;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.status.internal.Declaration;
import io.jangada.raftnode.status.internal.MemberDetails;
import io.jangada.raftnode.status.internal.StateChecksums;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The bytes of each message, compared with those of the release that has added it. */
class ReleasedProtocolTest {
    private static final Bytes BODY = Bytes.utf8("body");
    private static final List<HostAddress> HOSTS = List.of(
            new HostAddress(1, new HostPort("::1", 2381)),
            new HostAddress(-2, new HostPort("host.example", 1)));
    private static final ConfState MEMBERS = new ConfState(List.of(1L, 2L), List.of(3L),
            List.of(1L, 4L), List.of(4L), true);
    private static final RaftStatus STATUS = new RaftStatus(1, 2, 3, RoleName.FOLLOWER, 8, 7,
            new EntryId(3, 9), 4, MEMBERS, 5, 6, true, false);
    private static final AdminAnswers.Page PAGE = new AdminAnswers.Page(1,
            List.of(new MemberDetails(5, 2, 3, STATUS,
                    List.of(new MemberDetails.Follower(2, 6, 3, Duration.ofMillis(40))),
                    List.of(new MemberDetails.Problem("kind", "why")))),
            HOSTS, Map.of());
    private static final GroupExport EXPORT = new GroupExport(new EntryId(3, 9), 2, 0);
    private static final StateChecksums COMPARISON = new StateChecksums(9, Map.of(1L, -7L, 2L, 8L),
            Set.of(3L));
    private static final AppliedState SNAPSHOT = new AppliedState(new EntryId(3, 9), MEMBERS);
    private static final Declaration DECLARATION = new Declaration("plan", 2, List.of(1L, 3L),
            List.of(3L), List.of(1L, 3L, 4L));
    private static final Set<Verb> VERBS = EnumSet.range(Verb.LIST, Verb.COMPARE);

    @Test
    void eachMessageOfTheFirstVersionKeepsItsFrame() throws IOException {
        assertFrames("11432c9b", ofFirstVersion());
    }

    @Test
    void eachMessageOfTheSecondVersionKeepsItsFrame() throws IOException {
        assertFrames("3589b6a5", ofSecondVersion());
        assertFrames("1b93f9d3", addedToSecondVersion());
        assertFrames("b4736f4c", ofDeclarations());
    }

    /* The frames pin how these bodies are written, but the codec of frames does not read them. */
    @Test
    void theBodiesOfAdministrationAreReadAsTheyAreWritten() {
        for (Verb verb : VERBS) {
            assertThat(AdminCall.of((Operation.Admin) call(verb).operation()))
                    .isEqualTo(call(verb));
        }
        assertThat(AdminAnswers.page(new FieldReader(AdminAnswers.encode(PAGE)))).isEqualTo(PAGE);
        assertThat(AdminAnswers.members(new FieldReader(AdminAnswers.encode(MEMBERS))))
                .isEqualTo(MEMBERS);
        assertThat(AdminAnswers.export(new FieldReader(AdminAnswers.encode(EXPORT))))
                .isEqualTo(EXPORT);
        assertThat(AdminAnswers.comparison(new FieldReader(AdminAnswers.encode(COMPARISON))))
                .isEqualTo(COMPARISON);
        assertThat(AdminAnswers.snapshot(new FieldReader(AdminAnswers.encode(SNAPSHOT))))
                .isEqualTo(SNAPSHOT);
        assertThat(AdminAnswers.declaration(new FieldReader(AdminAnswers.encode(DECLARATION))))
                .isEqualTo(DECLARATION);
    }

    @Test
    void addressesFollowTheReleasedFieldsOfAPage() {
        var page = new AdminAnswers.Page(1, PAGE.groups(), HOSTS,
                Map.of(5L, List.of(Member.of(3, "host.example:1"))));
        Bytes released = AdminAnswers.encode(PAGE);

        assertThat(AdminAnswers.encode(page).slice(0, released.size())).isEqualTo(released);
        assertThat(AdminAnswers.page(new FieldReader(AdminAnswers.encode(page)))).isEqualTo(page);
    }

    private void assertFrames(String release, Map<String, ClientMessage> samples)
            throws IOException {
        Properties released = new Properties();
        try (InputStream in = getClass().getResourceAsStream(release + ".properties")) {
            released.load(in);
        }
        var codec = new EmbeddedChannel();
        Frames.addTo(codec.pipeline(), Frames.MESSAGE_BYTES_MAX);

        assertThat(samples).containsOnlyKeys(released.stringPropertyNames());
        samples.forEach((name, message) -> {
            String frame = released.getProperty(name);
            assertThat(encode(codec, message)).as(name).isEqualTo(frame);
            codec.writeInbound(Unpooled.wrappedBuffer(HexFormat.of().parseHex(frame)));
            assertThat(codec.<ClientMessage>readInbound()).isEqualTo(message);
        });
    }

    private static Map<String, ClientMessage> ofFirstVersion() {
        Map<String, ClientMessage> samples = new TreeMap<>();
        samples.put("hello", new ClientMessage.Hello(1, 2, -7));
        samples.put("welcome", new ClientMessage.Welcome(1, 3, 4_096));
        samples.put("rejection", new ClientMessage.Rejection("why"));
        samples.put("working", new ClientMessage.Working());
        samples.put("open", request(new Operation.Open()));
        samples.put("call", request(new Operation.Call(7, 9, 8, BODY)));
        samples.put("read", request(new Operation.Read(Consistency.LINEARIZABLE, BODY)));
        samples.put("staleRead", request(
                new Operation.Read(new Consistency.Stale(7, Duration.ofMillis(2_500)), BODY)));
        samples.put("opened", new ClientMessage.Reply(4,
                new Placement(1, Placement.stampOf(HOSTS), HOSTS), new Outcome.Opened(7)));
        samples.put("done", done(BODY));
        for (Failure failure : EnumSet.range(Failure.NOT_HERE, Failure.REJECTED)) {
            samples.put("failed." + failure, failed(failure));
        }
        return samples;
    }

    /** The kinds and fields that version 2 has added. */
    private static Map<String, ClientMessage> ofSecondVersion() {
        Map<String, ClientMessage> samples = new TreeMap<>();
        samples.put("call", request(new Operation.Call(7, 9, 8, BODY, 3)));
        samples.put("read", request(new Operation.Read(Consistency.LINEARIZABLE, BODY, 250)));
        samples.put("staleRead", request(
                new Operation.Read(new Consistency.Stale(7, Duration.ofMillis(2_500)), BODY, 250)));
        VERBS.forEach(verb -> samples.put("admin." + verb, request(call(verb).operation())));
        samples.put("done.page", done(AdminAnswers.encode(PAGE)));
        samples.put("done.members", done(AdminAnswers.encode(MEMBERS)));
        samples.put("done.export", done(AdminAnswers.encode(EXPORT)));
        samples.put("done.comparison", done(AdminAnswers.encode(COMPARISON)));
        samples.put("done.snapshot", done(AdminAnswers.encode(SNAPSHOT)));
        samples.put("failed.GROUP_FAILED", failed(Failure.GROUP_FAILED));
        samples.put("failed.DENIED", failed(Failure.DENIED));
        return samples;
    }

    /** The verbs and fields that release 0.5.0 has added without a new version. */
    private static Map<String, ClientMessage> addedToSecondVersion() {
        Map<String, ClientMessage> samples = new TreeMap<>();
        for (Verb verb : List.of(Verb.UPDATE, Verb.PLAN_RECOVERY, Verb.RECOVER)) {
            samples.put("admin." + verb, request(call(verb).operation()));
        }
        samples.put("done.page", done(AdminAnswers.encode(new AdminAnswers.Page(1, PAGE.groups(),
                HOSTS, Map.of(5L, List.of(Member.of(3, "host.example:1")))))));
        samples.put("done.plan", done(
                new PlanSummary(1, 2, 3, 4, 5, new EntryId(6, 7), List.of(8L), List.of(9))
                        .answer()));
        samples.put("retired", new ClientMessage.Reply(4,
                new Placement(1, Placement.stampOf(HOSTS), HOSTS, Set.of(3L)),
                new Outcome.Opened(7)));
        return samples;
    }

    /** The verbs that release 0.6.0 has added without a new version. */
    private static Map<String, ClientMessage> ofDeclarations() {
        return Map.of("admin.PLAN_DECLARATION", request(call(Verb.PLAN_DECLARATION).operation()),
                "admin.DECLARE_NEW", request(call(Verb.DECLARE_NEW).operation()),
                "done.declaration", done(AdminAnswers.encode(DECLARATION)));
    }

    private static AdminCall call(Verb verb) {
        return new AdminCall(verb, 2, List.of(Member.of(3, "host.example:1")), "name",
                Duration.ofMillis(2_500));
    }

    private static ClientMessage done(Bytes value) {
        return new ClientMessage.Reply(4, Placement.NONE, new Outcome.Done(9, value));
    }

    private static ClientMessage failed(Failure failure) {
        return new ClientMessage.Reply(4, Placement.NONE, new Outcome.Failed(failure, "why"));
    }

    private static ClientMessage request(Operation operation) {
        return new ClientMessage.Request(4, 5, 6, operation);
    }

    private static String encode(EmbeddedChannel codec, ClientMessage message) {
        codec.writeOutbound(message);
        codec.runPendingTasks();
        var frame = new StringBuilder();
        while (!codec.outboundMessages().isEmpty()) {
            ByteBuf part = codec.readOutbound();
            frame.append(ByteBufUtil.hexDump(part));
            part.release();
        }
        return frame.toString();
    }
}
