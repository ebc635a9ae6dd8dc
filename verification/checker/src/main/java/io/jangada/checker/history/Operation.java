// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.history;

/**
 * One request of a client and its outcome. Immutable.
 *
 * <p>One operation precedes another if it returned before the other was called. If both times are
 * equal, the operations are concurrent.
 *
 * @param id the operation's ID in the history
 * @param client the client that sent the request
 * @param callNanos time of the call, in nanoseconds of the history's clock
 * @param returnNanos time of the response; {@link #NEVER} if the outcome is unknown
 * @param request the request
 * @param response the response
 */
public record Operation(int id, long client, long callNanos, long returnNanos, Request request,
        Response response) {

    /**
     * The return time of an operation with an unknown outcome: it may take effect at any time after
     * its call.
     */
    public static final long NEVER = Long.MAX_VALUE;

    /** Checks the times, and that the response fits the request. */
    public Operation {
        if (response instanceof Response.Unknown) {
            returnNanos = NEVER;
        } else if (returnNanos < callNanos) {
            throw new IllegalArgumentException("operation " + id + " returned at " + returnNanos
                    + ", before its call at " + callNanos);
        }
        if (!fits(request, response)) {
            throw new IllegalArgumentException("operation " + id + ": a response of type "
                    + response.getClass().getSimpleName() + " does not match a request of type "
                    + request.getClass().getSimpleName());
        }
    }

    /** Whether it is unknown if the store carried out the request. */
    public boolean isUnknown() {
        return response instanceof Response.Unknown;
    }

    /** Whether this operation returned before {@code that} was called. */
    public boolean precedes(Operation that) {
        return returnNanos < that.callNanos;
    }

    private static boolean fits(Request request, Response response) {
        if (!(response instanceof Response.Done)) {
            return true;
        }
        return switch (request) {
            case Request.Put _ -> response instanceof Response.Put;
            case Request.Range _ -> response instanceof Response.Range;
            case Request.DeleteRange _ -> response instanceof Response.DeleteRange;
            case Request.Txn _ -> response instanceof Response.Txn;
            case Request.Compact _ -> response instanceof Response.Compact;
            case Request.LeaseGrant _ -> response instanceof Response.LeaseGrant;
            case Request.LeaseRevoke _ -> response instanceof Response.LeaseRevoke;
            case Request.LeaseKeepAlive _ -> response instanceof Response.LeaseKeepAlive;
        };
    }
}
