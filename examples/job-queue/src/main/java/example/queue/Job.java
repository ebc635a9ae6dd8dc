// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.queue;

/**
 * A job in the queue.
 *
 * @param lease the number of the job's latest attempt, so a worker whose job was given to another one cannot finish it
 */
record Job(long id, long lease, String text) {
    enum State {
        READY, LEASED, DONE, CANCELLED
    }
}
