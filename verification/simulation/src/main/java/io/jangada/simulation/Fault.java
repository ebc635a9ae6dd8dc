// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

/** A kind of fault that the simulator can cause. */
public enum Fault {
    /** A machine crashes and loses some sectors that were not forced to disk. */
    CRASH,
    /** A process dies, but its machine keeps running and loses no writes. */
    KILL,
    /** A process stands still for a while without noticing. */
    PAUSE,
    /** Links are cut, in one direction or both, between two members or around one. */
    PARTITION,
    /** Messages are lost. */
    LOSS,
    /** Messages arrive twice. The second copy may come much later. */
    REPLAY,
    /** Messages arrive late. */
    DELAY,
    /** The members' clocks run at different rates. */
    DRIFT,
    /** Forcing data to disk takes a long time. */
    SLOW_DISK,
    /**
     * A write, a force or any other call to the disk fails, with any error that the operating
     * system can return for that call.
     */
    FAILED_DISK,
    /** For a while a disk has no room for data, for new files or for changes of existing ones. */
    FULL_DISK,
    /** While a member is down, a bit in a file flips or a sector turns to zeros. */
    DAMAGE,
    /**
     * A member restarts with an empty disk. After the cluster has ended, a new one may be restored
     * or forced from one of its members.
     */
    WIPE,
    /** A member restarts with an older copy of its disk. */
    ROLL_BACK,
    /** Members are added, promoted, removed and replaced. */
    MEMBERSHIP,
    /** Leaders get requests to transfer their leadership. */
    TRANSFER,
    /** A sector loses its last write, although the disk had acknowledged and forced it. */
    LOST_WRITE,
    /** The last write of a sector lands on another sector, of the same file or of another one. */
    MISDIRECTED_WRITE,
    /** One read fails, or a sector becomes unreadable. */
    READ_ERROR,
    /**
     * One leader after the other is cut off from most members. Each returns when its successor is
     * cut off.
     */
    CHURN,
    /**
     * The simulator copies a member's disk while the member recovers from data loss. After the
     * recovery, the member restarts with that copy.
     */
    RELAPSE,
    /**
     * Members restart one by one with the next version of the program, and some of them are
     * downgraded again.
     */
    UPGRADE,
    /** A machine is suspended for a while. Its wall clock goes on, its monotonic clock stops. */
    SUSPEND,
    /** A file is missing, or is replaced by an older version. */
    LOST_FILE
}
