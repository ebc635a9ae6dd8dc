// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.sessions.SessionCommand;
import io.jangada.raftnode.sessions.SessionSetup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A group with sessions applies a command outside a session as it was proposed, whatever its bytes. */
@Tag("slow")
class PlainCommandsTest {
    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void commandThatLooksLikeASessionsEntryIsAppliedWhole(boolean isOnDisk, boolean areAdded)
            throws IOException {
        Program program = start(isOnDisk, areAdded);
        Session<Integer> session = program.open(1);
        List<String> written = new ArrayList<>();
        for (char kind = 0; kind <= 6; kind++) {
            String command = kind + "x".repeat(40);
            program.write(2, Bytes.utf8(command));
            program.write(3, SessionStateMachine.plain(Bytes.utf8(command)));
            written.addAll(List.of(command, command));
        }
        program.call(session, 1, "still open");
        written.add("still open");

        program.assertAllHave(written.toArray(String[]::new));
        program.restart(1, 2, 3);
        program.assertAllHave(written.toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reservedBytesCannotCloseASession(boolean areAdded) throws IOException {
        Program program = start(false, areAdded);
        Session<Integer> session = program.open(1);
        Bytes close = SessionSetup.MARK.concat(new SessionCommand.Close(session.id()).encode());

        assertThatIllegalArgumentException().isThrownBy(() -> program.write(1, close))
                .withMessageContaining("reserved");
        program.call(session, 1, "still open");
        program.assertAllHave("still open");
    }

    private static Program start(boolean isOnDisk, boolean areAdded) throws IOException {
        Program program = new Program(isOnDisk);
        if (!areAdded) {
            return program.withSessions(SessionLimits.DEFAULT).start(1, 2, 3);
        }
        AgreedSessionsTest.withAddedSessions(program.start(1, 2, 3)).restart(1, 2, 3);
        return program;
    }
}
