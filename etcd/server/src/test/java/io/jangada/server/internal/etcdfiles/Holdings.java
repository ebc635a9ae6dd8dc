// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthRoleGetRequest;
import io.jangada.api.etcd.AuthRoleListRequest;
import io.jangada.api.etcd.AuthStatusRequest;
import io.jangada.api.etcd.AuthStatusResponse;
import io.jangada.api.etcd.AuthUserGetRequest;
import io.jangada.api.etcd.AuthUserListRequest;
import io.jangada.api.etcd.HashKVRequest;
import io.jangada.api.etcd.HashKVResponse;
import io.jangada.api.etcd.LeaseLeasesRequest;
import io.jangada.api.etcd.LeaseStatus;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.LeaseTimeToLiveResponse;
import io.jangada.api.etcd.MemberListRequest;
import io.jangada.api.etcd.RangeRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Reads what the members of a cluster hold, as lines that are the same for etcd and Jangada. */
final class Holdings {
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    private Holdings() {}

    /** The lines of each member. To read everything, this lowers the alarms, lets the short lease expire, and enables authentication. */
    static List<List<String>> of(List<Client> members) {
        List<List<String>> all = new ArrayList<>();
        for (Client member : members) {
            var _ = member.login(Client.ROOT, Client.ROOT);
            AuthStatusResponse auth = member.auth()
                    .authStatus(AuthStatusRequest.getDefaultInstance());
            all.add(new ArrayList<>(List.of(
                    "auth " + auth.getEnabled() + " at revision " + auth.getAuthRevision(),
                    "alarms " + alarms(member).stream().map(Holdings::text).sorted().toList())));
        }
        var _ = disarm(members.get(0));
        for (int i = 0; i < members.size(); i++) {
            all.get(i).addAll(data(members.get(i)));
        }
        var _ = members.get(0).auth().authEnable(AuthEnableRequest.getDefaultInstance());
        for (int i = 0; i < members.size(); i++) {
            all.get(i).addAll(usersAndRoles(members.get(i)));
        }
        return all;
    }

    private static List<AlarmMember> alarms(Client member) {
        return member.maintenance().alarm(AlarmRequest.getDefaultInstance()).getAlarmsList();
    }

    /** Lowers all alarms, and returns them. */
    static List<AlarmMember> disarm(Client member) {
        List<AlarmMember> alarms = alarms(member);
        for (AlarmMember alarm : alarms) {
            var _ = member.maintenance().alarm(AlarmRequest.newBuilder()
                    .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                    .setMemberID(alarm.getMemberID()).setAlarmValue(alarm.getAlarmValue()).build());
        }
        return alarms;
    }

    private static List<String> data(Client member) {
        while (leaseIds(member).contains(RandomCalls.SHORT_LEASE)) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
        List<String> lines = new ArrayList<>();
        member.kv().range(RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build())
                .getKvsList().forEach(one -> lines.add("key " + text(one)));
        HashKVResponse hash = member.maintenance().hashKV(HashKVRequest.getDefaultInstance());
        lines.add("hash " + hash.getHash() + " from " + hash.getCompactRevision() + " to "
                + hash.getHeader().getRevision());
        for (long id : leaseIds(member)) {
            LeaseTimeToLiveResponse lease = member.leases().leaseTimeToLive(
                    LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build());
            lines.add("lease " + id + " of " + lease.getGrantedTTL() + " s "
                    + lease.getKeysList().stream().map(ByteString::toStringUtf8).sorted().toList());
        }
        member.cluster().memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
                .getMembersList().stream().map(one -> "member " + text(one)).sorted()
                .forEach(lines::add);
        return lines;
    }

    private static List<Long> leaseIds(Client member) {
        // A linearizable read first: etcd lists the leases of the member that it asks.
        var _ = member.kv().range(RangeRequest.newBuilder().setKey(ALL).build());
        return member.leases().leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList()
                .stream().map(LeaseStatus::getID).sorted().toList();
    }

    private static List<String> usersAndRoles(Client member) {
        assertThat(member.login(Client.ROOT, Client.ROOT)).as("the login of root").isTrue();
        List<String> lines = new ArrayList<>();
        for (String role : member.auth().roleList(AuthRoleListRequest.getDefaultInstance())
                .getRolesList()) {
            lines.add("role " + role + " "
                    + member.auth().roleGet(AuthRoleGetRequest.newBuilder().setRole(role).build())
                            .getPermList().stream().map(Holdings::text).sorted().toList());
        }
        List<String> users = member.auth().userList(AuthUserListRequest.getDefaultInstance())
                .getUsersList();
        for (String user : users) {
            lines.add("user " + user + " " + member.auth()
                    .userGet(AuthUserGetRequest.newBuilder().setName(user).build()).getRolesList());
        }
        for (String user : users) {
            lines.add("passwords of " + user + " " + RandomCalls.PASSWORDS.stream()
                    .filter(password -> member.login(user, password)).toList());
        }
        return lines;
    }

    private static String text(Message message) {
        return message.toString().replace('\n', ' ');
    }
}
