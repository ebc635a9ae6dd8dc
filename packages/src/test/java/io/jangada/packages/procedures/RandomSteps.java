// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Installs, changes, harms and uninstalls a release in a random order. Some steps do not wait for their rollout. The seed decides the
 * choices. Timing decides how they interleave with the controllers, and whether an uninstalled release can spare a volume.
 */
final class RandomSteps {
    private static final List<Integer> SIZES = List.of(1, 1, 3, 3, 3, 3, 3, 5);
    private static final List<String> TAGS = List.of("a", "b", "c");

    private final Release release;
    private final Terminal terminal;
    private final Cluster cluster;
    private final SplittableRandom random;
    /** The values of each revision since the last install; empty while the release is uninstalled. */
    private final List<Wanted> revisions = new ArrayList<>();
    private Wanted wanted = new Wanted(1, "a");
    private boolean usesHelm;
    /** While the release is uninstalled, these are the voters on its volumes. */
    private Voters voters = new Voters(List.of(), List.of());
    private int step;
    private int writeCount;

    RandomSteps(Release release, long seed) {
        this.release = release;
        terminal = release.terminal();
        cluster = release.cluster();
        random = new SplittableRandom(seed);
    }

    /** Returns the number of acknowledged writes, all of which the final cluster has. */
    int run(int stepCount) throws Exception {
        for (step = 1; step <= stepCount; step++) {
            if (revisions.isEmpty()) {
                stepWhileUninstalled();
            } else {
                stepWhileInstalled();
            }
        }
        if (revisions.isEmpty()) {
            install();
        }
        complete(wanted);
        return writeCount;
    }

    private void stepWhileUninstalled() throws Exception {
        int ordinal = chooseOrdinal();
        if (random.nextInt(3) > 0 && voters.intact().contains("jangada-" + ordinal)
                && voters.without(ordinal).keepMajority(wanted.members())) {
            announce("delete volume " + ordinal + " of the uninstalled " + voters);
            terminal.run("kubectl delete pvc data-jangada-" + ordinal);
            voters = voters.without(ordinal);
        } else {
            install();
        }
    }

    private void stepWhileInstalled() throws Exception {
        switch (random.nextInt(12)) {
            case 0, 1 -> uninstall();
            case 2, 3 -> scale();
            case 4, 5 -> upgrade();
            case 6, 7 -> rollBack();
            case 8, 9 -> deletePods();
            default -> deleteVolume();
        }
    }

    private void install() throws Exception {
        usesHelm = random.nextInt(3) > 0;
        var next = new Wanted(choose(SIZES), choose(TAGS));
        announce("install " + next + (usesHelm ? " with Helm" : " in Argo CD's order"));
        // An unfinished rollout may have left an even number of members, or added one after the last member list.
        int oldCount = Math.max(wanted.members(), voters.members().size() | 1);
        if (next.members() < oldCount
                && voters.intactCount(Pod.names(next.members())) <= oldCount / 2) {
            terminal.log("these pods may be too few for the quorum of " + voters);
            begin(next);
            cluster.observe(Duration.ofSeconds(20));
            change(new Wanted(oldCount, next.tag()));
        } else {
            change(next);
        }
        if (voters.members().isEmpty()) {
            // The page says that a first installation may never finish if it is changed before its first election.
            terminal.await("the first election", () -> !cluster.voters().intact().isEmpty());
        }
    }

    private void uninstall() throws Exception {
        announce("uninstall");
        terminal.await("an intact majority", () -> {
            voters = cluster.voters();
            return voters.keepMajority(wanted.members());
        });
        if (usesHelm) {
            release.uninstall();
        } else {
            new Sync(release).delete();
        }
        revisions.clear();
    }

    private void scale() throws Exception {
        int members = choose(SIZES.stream().filter(size -> size != wanted.members()).toList());
        announce("scale from " + wanted.members() + " to " + members);
        change(new Wanted(members, wanted.tag()));
    }

    private void upgrade() throws Exception {
        String tag = choose(TAGS.stream().filter(one -> !one.equals(wanted.tag())).toList());
        announce("upgrade to image " + tag);
        change(new Wanted(wanted.members(), tag));
    }

    private void rollBack() throws Exception {
        if (revisions.size() == 1) {
            scale();
            return;
        }
        int revision = Math.max(1, revisions.size() - random.nextInt(1, 4));
        Wanted earlier = revisions.get(revision - 1);
        announce("roll back to " + earlier);
        if (usesHelm) {
            terminal.run("helm rollback jangada --timeout 15m " + revision);
            addRevision(earlier);
            writeCount += cluster.check(wanted);
        } else {
            change(earlier);
        }
    }

    private void deletePods() throws Exception {
        String pod = "jangada-" + chooseOrdinal();
        String pods = choose(
                List.of(pod, pod + " --now", "-l " + Pod.MEMBERS, "-l " + Release.ROLLOUT));
        announce("delete pods: " + pods);
        terminal.run("kubectl delete pod --ignore-not-found " + pods);
    }

    private void deleteVolume() throws Exception {
        if (wanted.members() == 1) {
            scale();
            return;
        }
        int ordinal = chooseOrdinal();
        announce("delete volume " + ordinal);
        terminal.await("a majority without volume " + ordinal,
                () -> cluster.voters().without(ordinal).keepMajority(wanted.members()));
        // The rollout job may be replacing the same pod or claim.
        terminal.run("kubectl delete pvc --ignore-not-found --wait=false data-jangada-" + ordinal);
        terminal.run("kubectl delete pod --ignore-not-found jangada-" + ordinal);
    }

    private void change(Wanted next) throws Exception {
        if (random.nextInt(5) < 2) {
            begin(next);
            cluster.observe(Duration.ofSeconds(random.nextInt(10)));
        } else {
            complete(next);
        }
    }

    private void begin(Wanted next) throws Exception {
        if (usesHelm) {
            release.begin(helmCommand(next));
        } else {
            new Sync(release).begin(next);
        }
        addRevision(next);
        terminal.log("not waiting for the rollout");
    }

    private void complete(Wanted next) throws Exception {
        if (usesHelm) {
            terminal.run(helmCommand(next));
        } else {
            new Sync(release).run(next);
        }
        addRevision(next);
        writeCount += cluster.check(wanted);
    }

    private String helmCommand(Wanted next) {
        return (revisions.isEmpty() ? Release.INSTALL : Release.UPGRADE) + next.flags();
    }

    private void addRevision(Wanted next) {
        wanted = next;
        revisions.add(next);
    }

    /** Prefers pod 0, which a release of any size has. */
    private int chooseOrdinal() {
        return Math.max(0, random.nextInt(-1, wanted.members()));
    }

    private <T> T choose(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void announce(String action) {
        terminal.log("STEP " + step + ": " + action);
    }
}
