// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.DamagedFileException;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.FileName.Kind;
import io.jangada.backup.identity.Kinship;
import io.jangada.server.internal.text.FileErrors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The chains that a moment can mean. A restore proceeds only if there is exactly one.
 *
 * <p>A <i>branch</i> is a sequence of chains in which each continues the one before. A restored cluster begins another branch. No file
 * shows whether that cluster is a drill's copy or the new production, so only the user can say which branch has the latest state.
 */
final class ChainChoice {
    /** In the order of their first chains. */
    private final List<List<Chain>> branches = new ArrayList<>();
    private final List<Chain> archived;

    private ChainChoice(List<Chain> archived) {
        this.archived = archived;
    }

    /** Sorts {@code chains}, the oldest first, into branches. */
    static ChainChoice among(List<Chain> chains) throws IOException {
        try {
            Chain.loadEnds(chains);
        } catch (IOException failed) {
            throw new IOException(
                    FileErrors.message(failed) + ". To read only one backup chain, add --chain",
                    failed);
        }
        ChainChoice choice = new ChainChoice(archivedPast(chains));
        for (Chain chain : chains.subList(choice.archived.size(), chains.size())) {
            // A failed first write can leave a chain that never had any content.
            boolean isEmpty = chain.files().size() == 1 && chain.lastNumber() == 1
                    && chain.last().isEmpty();
            if (!isEmpty || chain.equals(chains.getLast())) {
                choice.add(chain);
            }
        }
        return choice;
    }

    /* A store archives by age, so a chain with an archived end stopped before the readable ones did. */
    private static List<Chain> archivedPast(List<Chain> chains) throws IOException {
        int count = 0;
        while (count < chains.size() && isArchived(chains.get(count))) {
            count++;
        }
        for (Chain old : chains.subList(0, count)) {
            if (count == chains.size() || !new Succession(old, chains.get(count)).isRecorded()) {
                return List.of();
            }
        }
        return chains.subList(0, count);
    }

    private static boolean isArchived(Chain chain) throws IOException {
        return chain.last().isEmpty()
                && chain.damageOf(new FileName(chain.number(), chain.lastNumber(), Kind.SEGMENT))
                        .filter(DamagedFileException::isArchived).isPresent();
    }

    /* If the chain fits several branches, it joins the newest, which has the least trust. Only a common run also merges the others. */
    private void add(Chain chain) throws IOException {
        List<Chain> joined = new ArrayList<>();
        for (List<Chain> branch : List.copyOf(branches.reversed())) {
            if ((joined.isEmpty() || Kinship.of(branch.getLast(), chain) == Kinship.SAME_RUN)
                    && new Succession(branch.getLast(), chain).doubt().isEmpty()) {
                branches.remove(branch);
                joined.addAll(0, branch);
            }
        }
        joined.add(chain);
        branches.add(joined);
        branches.sort(Comparator.comparingLong(branch -> branch.getFirst().number()));
    }

    /** Why the chains may not form one readable branch, in words. */
    List<String> doubts() throws IOException {
        List<String> doubts = new ArrayList<>();
        if (!archived.isEmpty()) {
            doubts.add("ignoring all backup chains up to chain " + archived.getLast().number()
                    + ", because their files are in an archive storage class");
        }
        for (int i = 1; i < branches.size(); i++) {
            Chain first = branches.get(i).getFirst();
            Chain before = branches.get(i - 1).stream()
                    .filter(chain -> chain.number() < first.number()).toList().getLast();
            new Succession(before, first).doubt().ifPresent(doubts::add);
        }
        for (List<Chain> branch : branches) {
            lastAssumption(branch).ifPresent(doubts::add);
        }
        return doubts;
    }

    /* Release 0.5.0 began a chain at each full restart, so a refusal here would hit most of its backups. */
    private static Optional<String> lastAssumption(List<Chain> branch) throws IOException {
        for (int i = branch.size() - 1; i > 0; i--) {
            Chain older = branch.get(i - 1);
            if (older.last().isPresent() && Kinship.of(older, branch.get(i)) == Kinship.UNKNOWN) {
                return Optional.of("assuming that chain " + branch.get(i).number()
                        + " continues chain " + older.number()
                        + " (both are series of files in this backup). This cannot be"
                        + " verified for backups written by Jangada 0.5.0. If the newer files are from a restored"
                        + " test cluster, use --chain "
                        + older.number());
            }
        }
        return Optional.empty();
    }

    /** The chains that {@code moment} can mean, the oldest first. */
    List<Chain> candidates(Moment moment) throws IOException {
        List<Chain> found = new ArrayList<>(moment instanceof Moment.Latest
                ? branches.stream().map(List::getLast).toList()
                : having(moment));
        if (found.size() == 1) {
            found.addAll(rivalsOf(found.getFirst()));
        }
        found.sort(Comparator.comparingLong(Chain::number));
        return found;
    }

    /* The chains that were recording at the moment, or else those whose snapshots have it in their history. */
    private List<Chain> having(Moment moment) throws IOException {
        List<Chain> all = branches.stream().flatMap(List::stream).toList();
        List<Chain> found = new ArrayList<>();
        for (Chain chain : all) {
            if (Coverage.ofEnds(chain).claims(moment)) {
                found.add(chain);
            }
        }
        if (found.isEmpty()) {
            for (Chain chain : all) {
                if (Coverage.of(chain).spanOf(moment).isPresent()) {
                    found.add(chain);
                }
            }
        }
        return found;
    }

    /* A branch that began while an older one was recording is probably a drill. It must not stand in for moments that the older one lacks. */
    private List<Chain> rivalsOf(Chain chain) throws IOException {
        List<Chain> own = branches.stream().filter(branch -> branch.contains(chain)).findFirst()
                .orElseThrow();
        List<Chain> rivals = new ArrayList<>();
        for (List<Chain> older : branches.subList(0, branches.indexOf(own))) {
            if (older.getLast().number() > own.getFirst().number()
                    || new Succession(older.getLast(), own.getFirst()).mayOverlap()) {
                rivals.add(older.getLast());
            }
        }
        for (List<Chain> newer : branches.subList(branches.indexOf(own) + 1, branches.size())) {
            if (new Succession(own.getFirst(), newer.getFirst()).hasEarlierSource()) {
                rivals.add(newer.getFirst());
            }
        }
        return rivals;
    }
}
