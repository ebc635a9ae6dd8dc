// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import com.google.protobuf.ByteString;
import io.jangada.api.auth.Permission;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides, as etcd does, whether permissions cover a range whose end is before its key. Such a range has no keys, but if etcd refuses it, it
 * refuses the whole transaction. etcd searches a red-black tree of the permissions for the key, and stops early at a node that begins at or
 * after the end (etcd: pkg/adt, intervalNode.visit). So the answer depends on the shape of the tree, which this class builds in the same
 * way (Cormen et al., RB-INSERT). For one thread.
 */
final class PermissionTree {
    private static final Comparator<ByteString> ORDER = ByteString
            .unsignedLexicographicalComparator();
    private static final ByteString ZERO = ByteString.copyFrom(new byte[]{0});
    private static final int LEFT = 0;
    private static final int RIGHT = 1;

    private @Nullable Node root;

    private static final class Node {
        final ByteString begin;
        /** Null for no upper limit. */
        final @Nullable ByteString end;
        final @Nullable Node[] children = new Node[2];
        boolean isRed = true;

        Node(Permission permission) {
            ByteString rangeEnd = permission.getRangeEnd();
            begin = permission.getKey();
            if (rangeEnd.isEmpty()) {
                end = begin.concat(ZERO);
            } else {
                end = rangeEnd.equals(ZERO) ? null : rangeEnd;
            }
        }

        boolean isBefore(Node other) {
            int order = ORDER.compare(begin, other.begin);
            return (order == 0 ? Comparator.nullsLast(ORDER).compare(end, other.end) : order) < 0;
        }
    }

    /** The tree after inserting {@code permissions} in their order. */
    PermissionTree(List<Permission> permissions) {
        for (Permission permission : permissions) {
            Node top = insert(root, new Node(permission));
            top.isRed = false;
            root = top;
        }
    }

    /** Whether {@code end} is a key before {@code key}. */
    static boolean isInverted(ByteString key, ByteString end) {
        return !end.isEmpty() && !end.equals(ZERO) && ORDER.compare(end, key) < 0;
    }

    /** Whether etcd permits this {@linkplain #isInverted inverted} range. */
    boolean covers(ByteString key, ByteString end) {
        return finds(root, key, end);
    }

    private static boolean finds(@Nullable Node node, ByteString key, ByteString end) {
        if (node == null) {
            return false;
        }
        if (ORDER.compare(key, node.begin) < 0) {
            return finds(node.children[LEFT], key, end);
        }
        if (node.end == null || ORDER.compare(key, node.end) < 0) {
            return true;
        }
        return ORDER.compare(node.begin, end) < 0
                && (finds(node.children[LEFT], key, end) || finds(node.children[RIGHT], key, end));
    }

    /* Returns the new top of the subtree. If a red child has a red child, this recolors them or rotates. */
    private static Node insert(@Nullable Node top, Node added) {
        if (top == null) {
            return added;
        }
        int side = added.isBefore(top) ? LEFT : RIGHT;
        Node child = insert(top.children[side], added);
        top.children[side] = child;
        if (!child.isRed || !(isRed(child.children[LEFT]) || isRed(child.children[RIGHT]))) {
            return top;
        }
        top.isRed = true;
        Node uncle = top.children[1 - side];
        if (uncle != null && uncle.isRed) {
            uncle.isRed = false;
            child.isRed = false;
            return top;
        }
        if (isRed(child.children[1 - side])) {
            top.children[side] = raise(child, 1 - side);
        }
        Node raised = raise(top, side);
        raised.isRed = false;
        return raised;
    }

    /** Rotates the child on {@code side} above {@code parent}, and returns that child. */
    private static Node raise(Node parent, int side) {
        Node child = Objects.requireNonNull(parent.children[side]);
        parent.children[side] = child.children[1 - side];
        child.children[1 - side] = parent;
        return child;
    }

    private static boolean isRed(@Nullable Node node) {
        return node != null && node.isRed;
    }
}
