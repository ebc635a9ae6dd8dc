// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.coordinator;

import java.time.Duration;

/**
 * One acquisition of a lock.
 *
 * @param holder what others should know about the holder, such as its address
 * @param token the fencing token: higher than that of each earlier acquisition
 * @param ttl how long the lock lasts without a renewal, in the group's time
 */
public record Lock(String name, String holder, long token, Duration ttl) {}
