// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.datadir;

import io.jangada.server.StartException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The file {@code member/peer-urls} and its copy: the peer URLs whose schemes the member obeys. The state has the same URLs, but a rebuild
 * empties it, and then replays outdated ones. Releases up to 0.6.0 ignore the file. For one thread at a time; blocks.
 */
public final class PeerUrlsFile {
    static final String NAME = "peer-urls";
    private static final String FORMAT = "jangada-peer-urls 1";

    private final TextCopies file;

    /**
     * The URLs of all members.
     *
     * @param index the applied index of the member list that had them, or {@link #INITIAL}. The member takes only newer lists
     */
    public record Content(long index, List<String> urls) {
        /** The index of the URLs that a member begins with. They are newer than any entry that it replays before it has caught up. */
        public static final long INITIAL = Long.MAX_VALUE;

        /** Copies and sorts the list. */
        public Content {
            urls = urls.stream().sorted().toList();
        }
    }

    /** The file in {@code directory}, which has a member's identity. It need not exist. */
    public PeerUrlsFile(Path directory) {
        file = new TextCopies(directory, NAME);
    }

    /** Whether {@code url} asks for TLS. An imported member list may have URLs that {@code ServerUrl} cannot parse. */
    public static boolean isTls(String url) {
        return url.startsWith("https:") || url.startsWith("unixs:");
    }

    /**
     * What was stored last; empty without a file.
     *
     * @throws StartException if the file is damaged. A guess could send plain text to a member that expects TLS
     */
    public Optional<Content> load() throws IOException, StartException {
        if (!file.exists()) {
            return Optional.empty();
        }
        String text = file.load().orElseThrow(() -> new StartException(file.path()
                + " is damaged, and so is its copy (the .copy file next to it). If the peer URLs of all"
                + " members have the scheme of this member's --listen-peer-urls, delete both files."
                + " Otherwise copy them from another member"));
        List<String> lines = text.lines().toList();
        if (!lines.get(0).equals(FORMAT)) {
            throw new StartException(file.path() + " has format \"" + lines.get(0)
                    + "\", but this program reads \"" + FORMAT
                    + "\": start the version that wrote it");
        }
        file.mend(text);
        return Optional
                .of(new Content(Long.parseLong(lines.get(1)), lines.subList(2, lines.size())));
    }

    /** Replaces the file durably, or deletes it if {@code content} is empty. */
    public void store(Optional<Content> content) throws IOException {
        if (content.isEmpty()) {
            file.delete();
            return;
        }
        file.store(FORMAT + '\n' + content.get().index() + '\n'
                + String.join("\n", content.get().urls()) + '\n');
    }
}
