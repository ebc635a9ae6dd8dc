// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import static io.jangada.server.internal.call.Handler.bidirectional;
import static io.jangada.server.internal.call.Handler.streaming;
import static io.jangada.server.internal.call.Handler.unary;

import io.grpc.ServerServiceDefinition;
import io.jangada.api.election.ElectionGrpc;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.internal.StandbyGrpc;
import io.jangada.api.lock.LockGrpc;
import io.jangada.server.internal.locks.ElectionService;
import io.jangada.server.internal.locks.LockService;
import io.jangada.server.internal.rpc.AuthService;
import io.jangada.server.internal.rpc.ClusterService;
import io.jangada.server.internal.rpc.KvService;
import io.jangada.server.internal.rpc.LeaseService;
import io.jangada.server.internal.rpc.MaintenanceService;
import io.jangada.server.internal.rpc.StandbyService;
import io.jangada.server.internal.watch.WatchService;

/**
 * Binds the methods of the generated services to their handlers, so that each gets its call's context. gRPC's builder refuses a service
 * with an unbound method. Pure.
 */
final class Handlers {
    private Handlers() {}

    static ServerServiceDefinition of(KvService kv) {
        return ServerServiceDefinition.builder(KVGrpc.getServiceDescriptor())
                .addMethod(KVGrpc.getRangeMethod(), unary(kv::range))
                .addMethod(KVGrpc.getRangeStreamMethod(), streaming(kv::rangeStream))
                .addMethod(KVGrpc.getPutMethod(), unary(kv::put))
                .addMethod(KVGrpc.getDeleteRangeMethod(), unary(kv::deleteRange))
                .addMethod(KVGrpc.getTxnMethod(), unary(kv::txn))
                .addMethod(KVGrpc.getCompactMethod(), unary(kv::compact))
                .build();
    }

    static ServerServiceDefinition of(WatchService watch) {
        return ServerServiceDefinition.builder(WatchGrpc.getServiceDescriptor())
                .addMethod(WatchGrpc.getWatchMethod(), bidirectional(watch::watch))
                .build();
    }

    static ServerServiceDefinition of(LeaseService lease) {
        return ServerServiceDefinition.builder(LeaseGrpc.getServiceDescriptor())
                .addMethod(LeaseGrpc.getLeaseGrantMethod(), unary(lease::leaseGrant))
                .addMethod(LeaseGrpc.getLeaseRevokeMethod(), unary(lease::leaseRevoke))
                .addMethod(LeaseGrpc.getLeaseKeepAliveMethod(),
                        bidirectional(lease::leaseKeepAlive))
                .addMethod(LeaseGrpc.getLeaseTimeToLiveMethod(), unary(lease::leaseTimeToLive))
                .addMethod(LeaseGrpc.getLeaseLeasesMethod(), unary(lease::leaseLeases))
                .build();
    }

    static ServerServiceDefinition of(ClusterService cluster) {
        return ServerServiceDefinition.builder(ClusterGrpc.getServiceDescriptor())
                .addMethod(ClusterGrpc.getMemberAddMethod(), unary(cluster::memberAdd))
                .addMethod(ClusterGrpc.getMemberRemoveMethod(), unary(cluster::memberRemove))
                .addMethod(ClusterGrpc.getMemberUpdateMethod(), unary(cluster::memberUpdate))
                .addMethod(ClusterGrpc.getMemberPromoteMethod(), unary(cluster::memberPromote))
                .addMethod(ClusterGrpc.getMemberListMethod(), unary(cluster::memberList))
                .build();
    }

    static ServerServiceDefinition of(MaintenanceService maintenance) {
        return ServerServiceDefinition.builder(MaintenanceGrpc.getServiceDescriptor())
                .addMethod(MaintenanceGrpc.getAlarmMethod(), unary(maintenance::alarm))
                .addMethod(MaintenanceGrpc.getStatusMethod(), unary(maintenance::status))
                .addMethod(MaintenanceGrpc.getHashMethod(), unary(maintenance::hash))
                .addMethod(MaintenanceGrpc.getHashKVMethod(), unary(maintenance::hashKV))
                .addMethod(MaintenanceGrpc.getSnapshotMethod(), streaming(maintenance::snapshot))
                .addMethod(MaintenanceGrpc.getDefragmentMethod(), unary(maintenance::defragment))
                .addMethod(MaintenanceGrpc.getMoveLeaderMethod(), unary(maintenance::moveLeader))
                .addMethod(MaintenanceGrpc.getDowngradeMethod(), unary(maintenance::downgrade))
                .build();
    }

    static ServerServiceDefinition of(AuthService auth) {
        return ServerServiceDefinition.builder(AuthGrpc.getServiceDescriptor())
                .addMethod(AuthGrpc.getAuthenticateMethod(), unary(auth::authenticate))
                .addMethod(AuthGrpc.getAuthStatusMethod(), unary(auth::authStatus))
                .addMethod(AuthGrpc.getUserGetMethod(), unary(auth::userGet))
                .addMethod(AuthGrpc.getRoleGetMethod(), unary(auth::roleGet))
                .addMethod(AuthGrpc.getUserListMethod(), unary(auth::userList))
                .addMethod(AuthGrpc.getRoleListMethod(), unary(auth::roleList))
                .addMethod(AuthGrpc.getAuthEnableMethod(), unary(auth::authEnable))
                .addMethod(AuthGrpc.getAuthDisableMethod(), unary(auth::authDisable))
                .addMethod(AuthGrpc.getUserAddMethod(), unary(auth::userAdd))
                .addMethod(AuthGrpc.getUserDeleteMethod(), unary(auth::userDelete))
                .addMethod(AuthGrpc.getUserChangePasswordMethod(), unary(auth::userChangePassword))
                .addMethod(AuthGrpc.getUserGrantRoleMethod(), unary(auth::userGrantRole))
                .addMethod(AuthGrpc.getUserRevokeRoleMethod(), unary(auth::userRevokeRole))
                .addMethod(AuthGrpc.getRoleAddMethod(), unary(auth::roleAdd))
                .addMethod(AuthGrpc.getRoleDeleteMethod(), unary(auth::roleDelete))
                .addMethod(AuthGrpc.getRoleGrantPermissionMethod(),
                        unary(auth::roleGrantPermission))
                .addMethod(AuthGrpc.getRoleRevokePermissionMethod(),
                        unary(auth::roleRevokePermission))
                .build();
    }

    static ServerServiceDefinition of(LockService lock) {
        return ServerServiceDefinition.builder(LockGrpc.getServiceDescriptor())
                .addMethod(LockGrpc.getLockMethod(), unary(lock::lock))
                .addMethod(LockGrpc.getUnlockMethod(), unary(lock::unlock))
                .build();
    }

    static ServerServiceDefinition of(ElectionService election) {
        return ServerServiceDefinition.builder(ElectionGrpc.getServiceDescriptor())
                .addMethod(ElectionGrpc.getCampaignMethod(), unary(election::campaign))
                .addMethod(ElectionGrpc.getProclaimMethod(), unary(election::proclaim))
                .addMethod(ElectionGrpc.getResignMethod(), unary(election::resign))
                .addMethod(ElectionGrpc.getLeaderMethod(), unary(election::leader))
                .addMethod(ElectionGrpc.getObserveMethod(), streaming(election::observe))
                .build();
    }

    static ServerServiceDefinition of(StandbyService standby) {
        return ServerServiceDefinition.builder(StandbyGrpc.getServiceDescriptor())
                .addMethod(StandbyGrpc.getGetMethod(), unary(standby::get))
                .addMethod(StandbyGrpc.getChangeMethod(), unary(standby::change))
                .build();
    }
}
