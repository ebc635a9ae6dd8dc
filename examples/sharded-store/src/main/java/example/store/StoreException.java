// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

/** The store has not answered a request in time, or could not take it. */
public final class StoreException extends Exception {
    private static final long serialVersionUID = 1;

    private final boolean mayBeApplied;

    private StoreException(String message, boolean mayBeApplied) {
        super(message);
        this.mayBeApplied = mayBeApplied;
    }

    static StoreException refused(String why) {
        return new StoreException("refused: " + why, false);
    }

    static StoreException unknown(String why) {
        return new StoreException("perhaps applied: " + why, true);
    }

    /** Whether the write may have taken effect, or may still do so. If you then repeat it, it may take effect twice. */
    public boolean mayBeApplied() {
        return mayBeApplied;
    }
}
