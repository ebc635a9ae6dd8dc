/** What the values of the model are built from. It is no part of the API. */
@NullMarked
package io.jangada.raft.model.internal;

import org.jspecify.annotations.NullMarked;
