// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.network.RecordingListener;
import io.jangada.network.Samples;
import io.jangada.network.Warnings;
import io.jangada.network.tcp.Members.Member;
import io.jangada.raft.model.Bytes;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TcpAdmissionTest {
    private static final Admission.Verdict ADMITTED = new Admission.Admitted();

    private final Members members = new Members();
    /** The credentials that any member's admission has seen. */
    private final BlockingQueue<Bytes> shown = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        members.close();
    }

    private Member start(long id, boolean mustBeChecked, LongFunction<Admission.Verdict> verdict)
            throws Exception {
        return members.start(id, TcpOptions.PLAIN.withAdmission(new Admission() {
            @Override
            public Bytes credential() {
                return Bytes.utf8("of " + id);
            }

            @Override
            public boolean mustBeChecked() {
                return mustBeChecked;
            }

            @Override
            public Verdict admit(long peer, Bytes credential) {
                shown.add(credential);
                return verdict.apply(peer);
            }
        }));
    }

    private static void sendFromOneToTwo(Member one, Member two) {
        one.network().addPeer(Members.peer(2, two.address()));
        one.network().send(1, Samples.numbered(1, 2, 1));
    }

    private static String failure(Member one, Member two) throws Exception {
        sendFromOneToTwo(one, two);
        assertThat(RecordingListener.next(one.heard().unreachable)).isEqualTo(2);
        assertThat(two.heard().received).isEmpty();
        return one.network().stats().get(0).connection().lastFailure();
    }

    @Test
    void acceptingEndDecidesFirstAndThenTheOther() throws Exception {
        Member two = start(2, true, _ -> ADMITTED);
        sendFromOneToTwo(start(1, true, _ -> ADMITTED), two);

        assertThat(two.heard().next()).isEqualTo(Samples.numbered(1, 2, 1));
        // Once for each of the link's two connections.
        assertThat(shown).containsExactly(Bytes.utf8("of 1"), Bytes.utf8("of 2"),
                Bytes.utf8("of 1"), Bytes.utf8("of 2"));
    }

    @Test
    void acceptingEndCanRefuseAlsoWithALongReason() throws Exception {
        assertThat(failure(start(1, true, _ -> ADMITTED),
                start(2, true, _ -> new Admission.Refused("not you" + "!".repeat(1_000)))))
                .contains("refused: not you!");
    }

    @Test
    void connectingEndCanRefuse() throws Exception {
        assertThat(failure(start(1, true, _ -> new Admission.Refused("not you")),
                start(2, true, _ -> ADMITTED))).contains("not you");
    }

    @Test
    void failureOfTheAdmissionRefuses() throws Exception {
        assertThat(failure(start(1, true, _ -> ADMITTED), start(2, true, _ -> {
            throw new IllegalStateException("broken");
        }))).contains("an exception occurred while checking whether the peer may connect")
                .contains("broken");
    }

    @Test
    void removedMemberLearnsWhy() throws Exception {
        assertThat(failure(start(1, true, _ -> ADMITTED),
                start(2, true, _ -> new Admission.Removed("we went on"))))
                .contains("this member was removed from the cluster: we went on");
    }

    /** Otherwise a member of an earlier cluster with the same IDs could stop a member of the present one. */
    @Test
    void refusedPeerIsNotToldOfARemoval() throws Exception {
        Member two = start(2, true, _ -> new Admission.Refused("not you"));
        two.network().removePeer(1);
        assertThat(failure(start(1, true, _ -> ADMITTED), two)).endsWith("refused: not you");
    }

    @Test
    void memberWithoutAdmissionRefusesOneThatMustBeChecked() throws Exception {
        Member two = members.start(2);
        two.network().removePeer(1);
        assertThat(failure(start(1, true, _ -> ADMITTED), two))
                .endsWith("protocol versions 2 to 2, but this member speaks 1");
    }

    @Test
    void memberWithoutAdmissionShowsAnEmptyCredentialInBothDirections() throws Exception {
        Member one = start(1, false, _ -> ADMITTED);
        Member two = members.start(2);
        Members.introduce(1, one, 2, two);
        one.network().send(1, Samples.numbered(1, 2, 1));
        two.network().send(1, Samples.numbered(2, 1, 1));

        assertThat(two.heard().next()).isEqualTo(Samples.numbered(1, 2, 1));
        assertThat(one.heard().next()).isEqualTo(Samples.numbered(2, 1, 1));
        assertThat(shown).containsExactly(Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY);
    }

    /** Earlier releases accept no other size. */
    @Test
    void welcomeInTheFirstProtocolHasNoCredential() throws Exception {
        try (RawPeer peer = RawPeer.connect(start(1, false, _ -> ADMITTED).address())) {
            peer.send(FrameKind.HELLO, hello(2).encoded());
            assertThat(peer.receive().text()).hasSize(12);
        }
    }

    @Test
    void credentialHasALimit() throws Exception {
        Bytes longest = Bytes.wrap(new byte[Admission.CREDENTIAL_BYTES_MAX]);
        Hello hello = new Hello(Members.CLUSTER, 2, 1, StreamKind.MESSAGES, Compression.NONE,
                new Hello.Offer(2, 2, longest));
        try (RawPeer peer = RawPeer.connect(start(1, true, _ -> ADMITTED).address())) {
            peer.send(FrameKind.HELLO, hello.encoded());
            assertThat(peer.receive().kind()).isEqualTo(FrameKind.WELCOME);
            assertThat(shown).containsExactly(longest);
        }
        ByteBuffer cut = hello.encoded();
        assertThatThrownBy(() -> Hello.decode(cut.limit(cut.limit() - 1), Hello.CREDENTIALS))
                .hasMessage(
                        "the credential in the handshake is truncated, or longer than 448 bytes");
        assertThatThrownBy(() -> Hello.withCredential(ByteBuffer.allocate(0),
                Bytes.wrap(new byte[longest.size() + 1])))
                .hasMessage("the handshake credential has 449 bytes, but the limit is 448");
    }

    @Test
    void peersThatAreRefusedInTurnsGetOneLineEach() throws Exception {
        Member one = start(1, true, peer -> new Admission.Refused("not " + peer));
        try (Warnings log = new Warnings(Acceptor.class.getName())) {
            for (int turn = 0; turn < 6; turn++) {
                try (RawPeer peer = RawPeer.connect(one.address())) {
                    peer.send(FrameKind.HELLO, hello(2 + turn % 2).encoded());
                    assertThat(peer.receive().text()).isEqualTo("not " + (2 + turn % 2));
                }
            }
            assertThat(log.lines()).filteredOn(line -> line.contains("error=\"not ")).hasSize(2);
        }
    }

    private static Hello hello(long from) {
        return new Hello(Members.CLUSTER, from, 1, StreamKind.MESSAGES);
    }
}
