// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import static io.jangada.migrate.Action.FINISH;
import static io.jangada.migrate.Action.FINISH_IF_FORCED;
import static io.jangada.migrate.Action.FOLLOW;
import static io.jangada.migrate.Action.NOTHING;
import static io.jangada.migrate.Action.OPEN_SOURCE;
import static io.jangada.migrate.Action.OPEN_TARGET;
import static io.jangada.migrate.Action.REFUSE;
import static io.jangada.migrate.Action.SWITCH;
import static io.jangada.migrate.Action.WAIT;

import java.util.Optional;

/**
 * The states that two clusters can be in, and what each command does in them. docs/server/moving.md lists them with their meaning.
 *
 * <p>The advice has commands in backticks, which {@link Look#advice} spells out. "swapped" exchanges the source and the target.
 */
enum State {
    READY(FOLLOW, SWITCH, OPEN_SOURCE, REFUSE,
            "The target is empty, or is an etcd that holds an earlier state of the source.",
            "Run `follow`, and then `switch`."),

    FOLLOWING(FOLLOW, SWITCH, OPEN_SOURCE, REFUSE,
            "The target is replicating the source.",
            "Keep `follow` running, and run `switch`."),

    CLOSED(FOLLOW, SWITCH, OPEN_SOURCE, REFUSE,
            "A switch has blocked writes on the source, but has not committed yet.",
            "Keep `follow` running, and run `switch`. To cancel the switch, run `switch --abort`."),

    DECIDED(WAIT, FINISH, REFUSE, FINISH,
            "A switch to the target has committed and cannot be aborted, but is not finished.",
            "Run `switch`."),

    SWITCHED(NOTHING, NOTHING, REFUSE, NOTHING,
            "A switch to the target has committed and finished.",
            "Point the clients at the target. To roll back, run `swapped follow`, and then `swapped switch`."),

    REOPENED(REFUSE, FINISH, REFUSE, REFUSE,
            "Both clusters accept writes, because the source was unblocked after a switch. The target still has"
                    + " all of the source's keys.",
            "Run `switch` at once, which blocks writes on the source again."),

    SWITCHED_THE_OTHER_WAY(FOLLOW, SWITCH, NOTHING, REFUSE,
            "The last switch went from the target to the source.",
            "To roll back, run `follow`, and then `switch`."),

    FOLLOWING_THE_OTHER_WAY(REFUSE, REFUSE, REFUSE, REFUSE,
            "Replication runs in the opposite direction, from the target to the source.",
            "You may have swapped the endpoints. To continue in that direction, keep `swapped follow` running, and"
                    + " run `swapped switch`."),

    CLOSED_THE_OTHER_WAY(REFUSE, REFUSE, REFUSE, REFUSE,
            "A switch from the target to the source is not finished.",
            "Keep `swapped follow` running, and run `swapped switch`."),

    DIVERGED(REFUSE, FINISH_IF_FORCED, REFUSE, REFUSE,
            "One cluster was restored or emptied, or both have accepted writes.",
            "Delete nothing, and save a snapshot of each cluster. To continue with the target, run `switch"
                    + " --force`. To continue with the source, run `swapped switch --force`."),

    UNPROVEN(REFUSE, FINISH_IF_FORCED, OPEN_SOURCE, REFUSE,
            "The histories cannot be compared, so a restore of the source from a backup cannot be ruled out.",
            "If the source was restored, it is missing writes: to continue with the target, run `switch --force`. If you are "
                    + "sure that the source has every write that the target has, run `follow --trust-revision N`."
                    + " To continue with the source alone, run `switch --abort`."),

    OUTDATED(REFUSE, FINISH_IF_FORCED, OPEN_SOURCE, REFUSE,
            "The source has compacted revisions that the etcd target still needs.",
            "If the source was restored, it is missing writes: to continue with the target, run `switch --force`. Otherwise "
                    + "keep the target's data directory, restore a snapshot of the source into a new directory,"
                    + " and run `follow`."),

    OWN_USERS(REFUSE, REFUSE, OPEN_SOURCE, REFUSE,
            "The migration would delete users or roles of the target, or turn its authentication off.",
            "You may have swapped the endpoints. Otherwise set up the same users and roles at the source, or remove "
                    + "them at the target."),

    UNRELATED(REFUSE, FINISH_IF_FORCED, REFUSE, REFUSE,
            "The target has keys of its own, and no migration links the two clusters.",
            "You may have swapped the endpoints: try `swapped check`. Otherwise keep the target's data, and"
                    + " migrate to a new, empty cluster."),

    TIED_ELSEWHERE(REFUSE, REFUSE, REFUSE, REFUSE,
            "A migration with a third cluster has blocked writes on the source or the target.",
            "Check the endpoints. If the third cluster is permanently lost, name it as the source and the blocked cluster as the "
                    + "target, and switch with --without-source."),

    SOURCE_SILENT(WAIT, WAIT, WAIT, OPEN_TARGET,
            "The target responds, but the source does not.",
            "Start the source, or correct the connection flags. If the source is permanently lost, run `switch"
                    + " --without-source`."),

    TARGET_SILENT(WAIT, WAIT, WAIT, WAIT,
            "The target does not respond.",
            "Start the target, or correct the connection flags. If the target is permanently lost and writes on"
                    + " the source are blocked, run `swapped "
                    + "switch --without-source`.");

    /** {@code check} passes if this is {@link Action#FOLLOW}. */
    final Action ofFollow;
    final Action ofSwitch;
    final Action ofAbort;
    final Action withoutSource;
    final String meaning;
    final String advice;

    State(Action ofFollow, Action ofSwitch, Action ofAbort, Action withoutSource, String meaning,
            String advice) {
        this.ofFollow = ofFollow;
        this.ofSwitch = ofSwitch;
        this.ofAbort = ofAbort;
        this.withoutSource = withoutSource;
        this.meaning = meaning;
        this.advice = advice;
    }

    /** In capitals, because scripts search the output for "following" and "switched". */
    String words() {
        return name().replace('_', ' ');
    }

    /** The state by the fences and records alone. {@link Look#proved} adds the histories and the users. */
    static State of(Standing source, Standing target) {
        if (source.isTiedToAnotherThan(target) || target.isTiedToAnotherThan(source)) {
            return TIED_ELSEWHERE;
        }
        return ofMove(source, target).or(() -> ofMove(target, source).map(State::theOtherWay))
                .orElseGet(() -> withoutMove(source, target));
    }

    /* Empty if no move goes in this direction. */
    private static Optional<State> ofMove(Standing from, Standing to) {
        if (isDecided(from, to)) {
            return Optional.of(DECIDED);
        }
        if (isSwitched(from, to)) {
            return Optional.of(SWITCHED);
        }
        if (from.follows() || isDecided(to, from) || isSwitched(to, from)) {
            return Optional.empty();
        }
        // Release 0.3.0 left no record at an etcd that followed.
        boolean mayFollow = to.follows() || (from.isFenced() && !to.isJangada() && to.isOpen());
        return Optional.of(from.isFenced() ? CLOSED : FOLLOWING).filter(_ -> mayFollow);
    }

    /** The decision is the last step for an etcd source. A Jangada source keeps its fence until all is done. */
    static boolean isDecided(Standing from, Standing to) {
        if (!from.isJangada()) {
            return false;
        }
        if (from.follows()) { // If each follows the other, somebody has disarmed that fence.
            return from.isFenced() || (to.follows() && !(to.isJangada() && to.isFenced()));
        }
        return from.isFenced() && to.isJangada() && to.isOpen() && !to.isNew();
    }

    private static boolean isSwitched(Standing from, Standing to) {
        return to.isOpen() && (from.isJangada()
                ? from.follows() && !from.hasFollowed()
                        && (to.isJangada() ? to : from).hasSwitched()
                : from.isFenced() && !from.follows() && !to.isNew());
    }

    private State theOtherWay() {
        if (this == SWITCHED) {
            return SWITCHED_THE_OTHER_WAY;
        }
        return this == FOLLOWING ? FOLLOWING_THE_OTHER_WAY : CLOSED_THE_OTHER_WAY;
    }

    private static State withoutMove(Standing source, Standing target) {
        if (source.isOpen() && target.isOpen() && target.hasSwitched()
                && !(source.isJangada() && source.isNew())) {
            return REOPENED;
        }
        if (target.isJangada() ? target.isOpen() && target.revision() == 1 : source.isOpen()) {
            return READY;
        }
        return source.isFenced() ? DIVERGED : UNRELATED;
    }
}
