// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import io.grpc.StatusRuntimeException;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Side;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The state of two clusters, read without changing either. It holds only for the connections on which it was read.
 *
 * @param ofSource empty if the source does not answer
 * @param evidence what shows the state, if the standings do not; may be empty
 */
record Look(Move move, State state, Optional<Standing> ofSource, Optional<Standing> ofTarget,
        String evidence) {

    private static final Pattern COMMAND = Pattern.compile("`(swapped )?([^`]+)`");

    /** Connects to both clusters, and reads their standings. */
    static Look connect(Move move) {
        List<String> silences = new ArrayList<>();
        Optional<Standing> target = connect(move.target(), silences);
        Optional<Standing> source = connect(move.source(), silences);
        if (source.isEmpty() || target.isEmpty()) {
            return new Look(move, target.isEmpty() ? State.TARGET_SILENT : State.SOURCE_SILENT,
                    source, target, String.join("; ", silences));
        }
        move.checkPrograms();
        return new Look(move, State.of(source.get(), target.get()), source, target, "");
    }

    private static Optional<Standing> connect(Side side, List<String> silences) {
        try {
            side.connect();
            return Optional.of(Standing.of(side));
        } catch (StatusRuntimeException failed) {
            if (!Calls.isSilence(failed)) {
                throw failed;
            }
            silences.add(Calls.text(failed));
            return Optional.empty();
        }
    }

    /** Reads the standings again, on the same connections. */
    static Look again(Move move) {
        Standing target = Standing.of(move.target());
        Standing source = Standing.of(move.source());
        return new Look(move, State.of(source, target), Optional.of(source), Optional.of(target),
                "");
    }

    Standing source() {
        return ofSource.orElseThrow();
    }

    Standing target() {
        return ofTarget.orElseThrow();
    }

    /** The state after a comparison of the histories, which may read all data. No command changes a cluster without it. */
    Look proved() {
        if (ofSource.isEmpty() || ofTarget.isEmpty()) {
            return this;
        }
        Look found;
        try {
            found = compared();
        } catch (Diverged differ) {
            found = as(state == State.READY && !source().hasSwitched()
                    ? State.UNRELATED
                    : State.DIVERGED, differ.evidence());
        }
        Look after = again(move);
        if (after.state != state) {
            throw Calls.notYet(
                    "another command has just changed the migration state from " + state.words()
                            + " to " + after.state.words());
        }
        return after.as(found.state, found.evidence);
    }

    private Look compared() {
        return switch (state) {
            case READY -> {
                Look found = withTargetBehind();
                yield found.state == state
                        ? move.lossOfUsers().map(loss -> as(State.OWN_USERS, loss)).orElse(found)
                        : found;
            }
            case FOLLOWING, CLOSED, SWITCHED_THE_OTHER_WAY -> withTargetBehind();
            case DECIDED, REOPENED -> divergedUnlessContinued(move.target(), move.source());
            // After the decision, the cluster that followed may have its first new writes.
            case CLOSED_THE_OTHER_WAY -> State.isDecided(target(), source())
                    ? divergedUnlessContinued(move.source(), move.target())
                    : withSourceBehind();
            // A Jangada target that knows of no switch was restored.
            case SWITCHED -> target().isJangada() && !target().hasSwitched()
                    ? divergedUnlessContinued(move.target(), move.source())
                    : withSourceBehind();
            case FOLLOWING_THE_OTHER_WAY -> withSourceBehind();
            case DIVERGED, UNPROVEN, OUTDATED, OWN_USERS, UNRELATED, TIED_ELSEWHERE, SOURCE_SILENT,
                    TARGET_SILENT ->
                this;
        };
    }

    private Look withTargetBehind() {
        return move.histories().doubt(move.source(), move.target())
                .map(doubt -> as(target().isJangada() ? State.UNPROVEN : State.OUTDATED, doubt))
                .orElse(this);
    }

    private Look withSourceBehind() {
        return move.histories().doubt(move.target(), move.source())
                .map(doubt -> as(state,
                        doubt + ", so this command cannot check that the source and the target have the same"
                                + " history. If the target was restored from a backup,"
                                + " keep the source's data"))
                .orElse(this);
    }

    private Look divergedUnlessContinued(Side ahead, Side behind) {
        return move.histories().doubt(ahead, behind).map(doubt -> as(State.DIVERGED, doubt))
                .orElse(this);
    }

    Look as(State found, String why) {
        return new Look(move, found, ofSource, ofTarget, why);
    }

    /** Prints both clusters and the state, unless that is no news. */
    Look told() {
        List<String> lines = new ArrayList<>(move.source().splitWarnings());
        lines.addAll(move.target().splitWarnings());
        List<Object> gist = List.of(state, ofSource.map(Standing::access),
                ofTarget.map(Standing::access), List.copyOf(lines));
        lines.addAll(List.of("source: " + describe(move.source(), ofSource),
                "target: " + describe(move.target(), ofTarget),
                "state: " + state.words() + ". " + state.meaning));
        move.progress().ifNews(gist, lines);
        return this;
    }

    static String describe(Side side, Optional<Standing> standing) {
        return standing
                .map(found -> side.product() + " at " + side.endpoints() + " (cluster "
                        + GoText.id(found.id()) + ", revision "
                        + found.revision() + ") " + found.access())
                .orElse(side.endpoints().isEmpty()
                        ? "unknown"
                        : side.endpoints() + " does not answer");
    }

    /** The end of a command that refuses, or the failure after which it looks again. */
    RuntimeException obstacle(Action action) {
        return action == Action.WAIT ? Calls.notYet(reason()) : CommandFailure.error(reason());
    }

    /** The state or its evidence, and the advice. */
    String reason() {
        return (evidence.isEmpty() ? state.meaning : evidence + ".") + " " + advice();
    }

    /** The advice of the state, with whole commands. */
    String advice() {
        return spelledOut(
                ofTarget.map(found -> state.advice.replace(" N`", " " + found.revision() + "`"))
                        .orElse(state.advice));
    }

    String spelledOut(String advice) {
        return COMMAND.matcher(advice).replaceAll(command -> {
            List<String> both = Stream.of(move.source(), move.target()).map(Side::endpoints)
                    .map(one -> one.isEmpty() ? "SOURCE" : one).toList();
            List<String> ends = command.group(1) == null ? both : both.reversed();
            return Matcher.quoteReplacement(
                    "\"jangada migrate " + command.group(2) + " --endpoints " + ends.getFirst()
                            + " --dest-endpoints " + ends.getLast() + "\"");
        });
    }
}
