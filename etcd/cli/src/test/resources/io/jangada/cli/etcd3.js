// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
// Uses all that npm's etcd3 offers against the member at the endpoint given; ends with 0 if each answer is as it should be.
'use strict';
const assert = require('node:assert/strict');
const { once } = require('node:events');
const { Etcd3, EtcdAuthenticationFailedError, EtcdPermissionDeniedError, EtcdLockFailedError } = require('etcd3');

const hosts = process.argv[2];
const client = new Etcd3({ hosts });

async function keys() {
  await client.put('key/a').value('1');
  const previous = await client.put('key/a').value('2').getPrevious();
  assert.equal(previous.value.toString(), '1');
  await client.put('key/b').value(3);
  await client.put('key/c').value(Buffer.from([0, 255]));
  assert.equal(await client.get('key/a').string(), '2');
  assert.equal(await client.get('key/b').number(), 3);
  assert.deepEqual(await client.get('key/c').buffer(), Buffer.from([0, 255]));
  assert.equal(await client.get('key/none').exists(), false);
  assert.equal(await client.get('key/a').revision(previous.header.revision - 1), '1');
  assert.deepEqual(await client.getAll().prefix('key/').sort('Key', 'Descend').limit(2).keys(), ['key/c', 'key/b']);
  assert.equal(await client.getAll().prefix('key/').count(), 3);
  assert.deepEqual(await client.getAll().inRange({ start: 'key/a', end: 'key/c' }).strings(), { 'key/a': '2', 'key/b': '3' });
  assert.deepEqual((await client.delete().key('key/a').getPrevious()).map((kv) => kv.value.toString()), ['2']);
  assert.equal((await client.delete().prefix('key/')).deleted, '2');
  const inside = client.namespace('inside/');
  await inside.put('x').value('y');
  assert.equal(await client.get('inside/x'), 'y');
}

async function transactions() {
  const create = () => client.if('txn', 'Create', '==', 0)
    .then(client.put('txn').value('created'))
    .else(client.get('txn'))
    .commit();
  assert.equal((await create()).succeeded, true);
  const second = await create();
  assert.equal(second.succeeded, false);
  assert.equal(second.responses[0].response_range.kvs[0].value.toString(), 'created');
  await client.put('sum').value(0);
  await Promise.all(Array.from({ length: 5 }, () => client.stm({ retries: 50 }).transact(async (txn) => {
    await txn.put('sum').value(await txn.get('sum').number() + 1);
  })));
  assert.equal(await client.get('sum').number(), 5);
}

async function watches() {
  const { header } = await client.put('watched/a').value('first');
  const watcher = await client.watch().prefix('watched/').withPreviousKV().startRevision(header.revision).create();
  const heard = [];
  const all = new Promise((resolve) => {
    watcher.on('put', (kv, previous) => heard.push(['put', kv.value.toString(), previous?.value.toString()]));
    watcher.on('delete', (kv, previous) => resolve(heard.push(['delete', kv.key.toString(), previous.value.toString()])));
  });
  await client.put('watched/a').value('second');
  await client.delete().key('watched/a');
  await all;
  assert.deepEqual(heard, [['put', 'first', undefined], ['put', 'second', 'first'], ['delete', 'watched/a', 'second']]);
  await watcher.cancel();
}

// After a lost connection, this client resumes at lastRevision(). That must not skip events of a history that takes several answers.
async function longHistories() {
  const revisions = [];
  for (let i = 0; i < 8; i++) {
    revisions.push((await client.put('long').value(Buffer.alloc(1 << 18))).header.revision);
  }
  const watcher = client.watch().key('long').startRevision(revisions[0]).watcher();
  const [answer, resumesAt] = await new Promise((resolve) => {
    watcher.once('data', (first) => resolve([first, watcher.lastRevision()]));
  });
  assert.equal(resumesAt, revisions[answer.events.length]);
  await watcher.cancel();
  await client.delete().key('long');
}

async function leases() {
  const lease = client.lease(30);
  await lease.put('leased').value('here');
  assert.equal((await lease.keepaliveOnce()).TTL, '30');
  assert.equal((await client.leaseClient.leaseTimeToLive({ ID: await lease.grant(), keys: true })).keys[0].toString(), 'leased');
  await lease.revoke();
  assert.equal(await client.get('leased'), null);
  const short = client.lease(1, { autoKeepAlive: false });
  const { header } = await short.put('short').value('here');
  const watcher = await client.watch().key('short').startRevision(header.revision).create();
  await once(watcher, 'delete');
  await watcher.cancel();
}

async function locksAndElections() {
  const lock = client.lock('locked');
  await lock.acquire();
  await assert.rejects(client.lock('locked').acquire(), EtcdLockFailedError);
  await lock.release();
  assert.equal(await client.lock('locked').do(() => 'done'), 'done');

  const election = client.election('leader', 10);
  const first = await election.campaign('first').wait();
  const second = election.campaign('second');
  assert.equal(await election.leader(), 'first');
  const observer = await election.observe();
  const changed = once(observer, 'change');
  await first.proclaim('still first');
  assert.deepEqual(await changed, ['still first']);
  const elected = once(second, 'elected');
  await first.resign();
  await elected;
  assert.equal(await election.leader(), 'second');
  await observer.cancel();
  await second.resign();
}

async function maintenance() {
  const status = await client.maintenance.status();
  assert.match(status.version, /^3\./);
  assert.notEqual(status.leader, '0');
  assert.deepEqual((await client.maintenance.alarm({ action: 'Get', memberID: 0, alarm: 'None' })).alarms, []);
  assert.ok((await client.maintenance.hash()).hash > 0);
  await client.maintenance.defragment();
  let bytes = 0;
  const snapshot = await client.maintenance.snapshot();
  snapshot.on('data', (part) => { bytes += part.blob.length; });
  await once(snapshot, 'end');
  assert.ok(bytes > 1000);
  const { header } = await client.put('compacted').value('1');
  await client.kv.compact({ revision: header.revision, physical: true });
  await assert.rejects(client.get('compacted').revision(1).exec(), /required revision has been compacted/);
}

async function cluster() {
  const list = async () => (await client.cluster.memberList({ linearizable: true })).members;
  const before = await list();
  assert.ok(before.some((one) => one.clientURLs.some((url) => url.endsWith(hosts))));
  const { member } = await client.cluster.memberAdd({ peerURLs: ['http://127.0.0.1:1'], isLearner: true });
  assert.equal((await list()).find((one) => one.ID === member.ID).isLearner, true);
  await client.cluster.memberRemove({ ID: member.ID });
  assert.deepEqual(await list(), before);
}

async function usersAndRoles() {
  const reader = await client.role('reader').create();
  await reader.grant({ permission: 'Read', range: client.range({ prefix: 'open/' }) });
  assert.deepEqual((await reader.permissions()).map((found) => found.permission), ['Read']);
  await (await client.user('jane').create('secret')).addRole(reader);
  const root = await client.user('root').create('word');
  await root.addRole(await client.role('root').create());
  assert.deepEqual((await client.getUsers()).map((user) => user.name).sort(), ['jane', 'root']);
  await client.put('open/a').value('1');
  await client.auth.authEnable();

  const as = (username, password) => new Etcd3({ hosts, auth: { username, password } });
  const jane = as('jane', 'secret');
  const stranger = as('jane', 'guess');
  const administrator = as('root', 'word');
  assert.equal(await jane.get('open/a'), '1');
  await assert.rejects(jane.put('open/a').value('2').exec(), EtcdPermissionDeniedError);
  await assert.rejects(jane.get('other').exec(), EtcdPermissionDeniedError);
  await assert.rejects(stranger.get('open/a').exec(), EtcdAuthenticationFailedError);
  await administrator.put('other').value('2');
  await administrator.auth.authDisable();
  await client.user('jane').delete();
  await client.role('reader').delete();
  [jane, stranger, administrator].forEach((each) => each.close());
}

(async () => {
  for (const part of [keys, transactions, watches, longHistories, leases, locksAndElections, maintenance, cluster, usersAndRoles]) {
    await part();
    console.log(part.name);
  }
  process.exit(0); // A lease that was given up may have left a timer of its whole time.
})().catch((failure) => {
  console.error(failure);
  process.exit(1);
});
