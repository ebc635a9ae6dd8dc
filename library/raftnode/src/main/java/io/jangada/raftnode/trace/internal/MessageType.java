// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace.internal;

import io.jangada.raft.model.Message;

/** The types of messages between members (etcd raft: raftpb.MessageType). */
public enum MessageType {
    APP("MsgApp"), APP_RESP("MsgAppResp"), HEARTBEAT("MsgHeartbeat"), HEARTBEAT_RESP(
            "MsgHeartbeatResp"), PROP("MsgProp"), READ_INDEX("MsgReadIndex"), READ_INDEX_RESP(
                    "MsgReadIndexResp"), PRE_VOTE("MsgPreVote"), PRE_VOTE_RESP(
                            "MsgPreVoteResp"), VOTE("MsgVote"), VOTE_RESP("MsgVoteResp"), SNAP(
                                    "MsgSnap"), TRANSFER_LEADER(
                                            "MsgTransferLeader"), TIMEOUT_NOW("MsgTimeoutNow");

    private final String etcdName;

    MessageType(String etcdName) {
        this.etcdName = etcdName;
    }

    /** The type of {@code message}. */
    public static MessageType of(Message message) {
        return switch (message) {
            case Message.AppendRequest _ -> APP;
            case Message.AppendResponse _ -> APP_RESP;
            case Message.AppendReject _ -> APP_RESP;
            case Message.Heartbeat _ -> HEARTBEAT;
            case Message.HeartbeatResponse _ -> HEARTBEAT_RESP;
            case Message.Propose _ -> PROP;
            case Message.ReadIndexRequest _ -> READ_INDEX;
            case Message.ReadIndexResponse _ -> READ_INDEX_RESP;
            case Message.PreVoteRequest _ -> PRE_VOTE;
            case Message.PreVoteResponse _ -> PRE_VOTE_RESP;
            case Message.VoteRequest _ -> VOTE;
            case Message.VoteResponse _ -> VOTE_RESP;
            case Message.InstallSnapshot _ -> SNAP;
            case Message.TransferLeader _ -> TRANSFER_LEADER;
            case Message.TimeoutNow _ -> TIMEOUT_NOW;
        };
    }

    /** The name in etcd's source, such as {@code MsgApp}. */
    public String etcdName() {
        return etcdName;
    }
}
