// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import io.jangada.network.HostPort;
import io.jangada.raftnode.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The command line of the store's hosts and clients. */
public final class Main {
    private static final String USAGE = """
            give the addresses of the hosts 1 to 3, as A:PORT,B:PORT,C:PORT, and one command:
              host ID ADDRESS FOLDER
              init SHARDS | split SHARD | add-host ADDRESS | wait | map | locate KEY
              get KEY | put KEY VALUE | append KEY SUFFIX | delete KEY""";

    private Main() {}

    public static void main(String[] arguments) throws InterruptedException {
        try {
            if (arguments.length < 2
                    || arguments[0].split(",").length != Directory.FOUNDERS.size()) {
                throw new IllegalArgumentException(USAGE);
            }
            List<HostPort> founders = Addresses.parseAll(arguments[0]);
            try (StoreClient store = new StoreClient(founders, Duration.ofSeconds(30))) {
                run(List.of(arguments).subList(1, arguments.length), founders, store);
            }
        } catch (IllegalArgumentException | IOException | StoreException failure) {
            System.err.println("store: " + failure.getMessage());
            System.exit(2);
        }
    }

    private static void run(List<String> words, List<HostPort> founders, StoreClient store)
            throws IOException, StoreException, InterruptedException {
        String first = words.size() > 1 ? words.get(1) : "";
        switch (words.getFirst() + "/" + (words.size() - 1)) { // With the number of operands.
            case "host/3" -> {
                int id = new Words(first).number("host's ID", Directory.HOSTS_MAX);
                Member self = Addresses.member(id, Addresses.parse(words.get(2)));
                Host.run(self, Path.of(words.get(3)), founders, store);
            }
            case "init/1" -> System.out.println(
                    store.init(new Words(first).number("number of shards", Directory.SHARDS_MAX)));
            case "split/1" -> System.out.println(
                    store.split(new Words(first).number("shard", Directory.SHARDS_MAX)));
            case "add-host/1" -> System.out.println(store.addHost(Addresses.parse(first)));
            case "wait/0" -> {
                while (store.currentMap().planCount() > 0) {
                    Thread.sleep(Duration.ofMillis(500));
                }
            }
            case "map/0" -> store.currentMap().shards().forEach(System.out::println);
            case "locate/1" -> System.out.println(store.currentMap().ownerOf(first));
            case "get/1" -> store.get(first).ifPresent(System.out::println);
            case "put/2" -> store.put(first, words.get(2));
            case "append/2" -> System.out.println(store.append(first, words.get(2)));
            case "delete/1" -> store.delete(first);
            default -> throw new IllegalArgumentException(USAGE);
        }
    }
}
