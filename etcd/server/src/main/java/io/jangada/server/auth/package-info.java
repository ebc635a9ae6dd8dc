/**
 * Users, roles, tokens and permissions. The apply loop owns the state and publishes it; any thread may check permissions.
 *
 * <p>Layer: shared.
 */
@NullMarked
package io.jangada.server.auth;

import org.jspecify.annotations.NullMarked;
