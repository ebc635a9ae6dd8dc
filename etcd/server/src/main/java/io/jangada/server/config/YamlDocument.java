// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.resolver.Resolver;

/** Turns the nodes of one YAML document into a finite tree of maps, lists and texts. Belongs to one thread. */
final class YamlDocument extends SafeConstructor {
    /** These two limits apply to the document with all its aliases expanded. */
    private static final int CHARACTERS_MAX = 1_000_000;
    private static final int DEPTH_MAX = 100;

    private final Deque<Node> parents = new ArrayDeque<>();
    private int characterCount;

    YamlDocument(LoaderOptions options) {
        super(options);
    }

    /**
     * The tree of {@code root}; null if it is empty.
     *
     * @throws YAMLException if an anchor contains itself, aliases exceed a limit, or a value does not fit its tag
     */
    @Nullable
    Object build(Node root) {
        check(root, "the document");
        return constructDocument(root);
    }

    private void check(Node node, String key) {
        characterCount += 1 + (node instanceof ScalarNode scalar ? scalar.getValue().length() : 0);
        if (parents.contains(node)) {
            throw refusal(node, "the anchor &" + node.getAnchor() + " contains itself");
        } else if (characterCount > CHARACTERS_MAX || parents.size() > DEPTH_MAX) {
            throw new YAMLException("with its aliases expanded, the file has more than "
                    + CHARACTERS_MAX + " characters or " + DEPTH_MAX + " levels");
        } else if (!fitsTag(node)) {
            throw refusal(node, key + " has the tag "
                    + node.getTag().getValue().replace(Tag.PREFIX, "!!")
                    + ", which is unsupported or does not fit the value");
        }
        parents.push(node);
        if (node instanceof SequenceNode list) {
            list.getValue().forEach(item -> check(item, key));
        } else if (node instanceof MappingNode map) {
            for (NodeTuple entry : map.getValue()) {
                check(entry.getKeyNode(), key);
                check(entry.getValueNode(),
                        entry.getKeyNode() instanceof ScalarNode name ? name.getValue() : key);
            }
        }
        parents.pop();
    }

    private static boolean fitsTag(Node node) {
        if (!(node instanceof ScalarNode scalar)) {
            return node.getTag().equals(node instanceof MappingNode ? Tag.MAP : Tag.SEQ);
        }
        String text = scalar.getValue();
        return switch (node.getTag().getValue().replace(Tag.PREFIX, "!!")) {
            case "!!str", "!!merge", "!!timestamp" -> true;
            case "!!null" -> text.isEmpty() || Resolver.NULL.matcher(text).matches();
            case "!!bool" -> Resolver.BOOL.matcher(text).matches();
            case "!!int" -> GoValues.yamlNumber(text).isPresent();
            case "!!float" -> GoValues.yamlNumber(text).isPresent()
                    || Resolver.FLOAT.matcher(text).matches();
            case "!!binary" -> decoded(text).isPresent();
            default -> false;
        };
    }

    private static Optional<String> decoded(String base64) {
        try {
            return Optional.of(new String(Base64.getDecoder().decode(base64.replaceAll("\\s", "")),
                    StandardCharsets.UTF_8));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static YAMLException refusal(Node node, String reason) {
        return new YAMLException("line " + (node.getStartMark().getLine() + 1) + ": " + reason);
    }

    /* A scalar stays a text, even with a tag: its meaning depends on the flag. */
    @Override
    protected Object constructObject(Node node) {
        if (node instanceof ScalarNode scalar && !node.getTag().equals(Tag.NULL)) {
            return node.getTag().equals(Tag.BINARY)
                    ? decoded(scalar.getValue()).orElseThrow()
                    : scalar.getValue();
        }
        return super.constructObject(node);
    }
}
