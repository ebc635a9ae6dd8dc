// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.trace;

import java.time.Instant;

/**
 * A call that has ended, or that waits only for its timeline. Immutable.
 *
 * @param method the method, without the service's name
 * @param content the request as text
 * @param received when the request arrived
 * @param ended when the answer was complete
 * @param day the time of day at which the request arrived
 * @param notes the times that this member has recorded for the request
 */
public record Finished(String method, String content, Moment received, Moment ended, Instant day,
        RequestTrace notes) {}
