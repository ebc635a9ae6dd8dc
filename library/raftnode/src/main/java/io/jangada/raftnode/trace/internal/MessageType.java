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
            case Message.AppendRequest ignored -> APP;
            case Message.AppendResponse ignored -> APP_RESP;
            case Message.AppendReject ignored -> APP_RESP;
            case Message.Heartbeat ignored -> HEARTBEAT;
            case Message.HeartbeatResponse ignored -> HEARTBEAT_RESP;
            case Message.Propose ignored -> PROP;
            case Message.ReadIndexRequest ignored -> READ_INDEX;
            case Message.ReadIndexResponse ignored -> READ_INDEX_RESP;
            case Message.PreVoteRequest ignored -> PRE_VOTE;
            case Message.PreVoteResponse ignored -> PRE_VOTE_RESP;
            case Message.VoteRequest ignored -> VOTE;
            case Message.VoteResponse ignored -> VOTE_RESP;
            case Message.InstallSnapshot ignored -> SNAP;
            case Message.TransferLeader ignored -> TRANSFER_LEADER;
            case Message.TimeoutNow ignored -> TIMEOUT_NOW;
        };
    }

    /** The name in etcd's source, such as {@code MsgApp}. */
    public String etcdName() {
        return etcdName;
    }
}
