// Plain words for the member's errors. etcd's clients depend on the exact texts, so the member cannot change them.

/** A part of an error's text, and a clause to say instead. The first match counts. */
const clauses = [
  ["request timed out", "the cluster did not respond in time, and may have lost its quorum"],
  ["context deadline exceeded", "the member found no leader in time"],
  ["leader changed", "the leader changed during the request"],
  ["server stopped", "the member is stopping"],
  ["too many requests", "the member is overloaded"],
  ["rpc not supported for learner", "this member is a learner; open the console of a voter"],
  ["database space exceeded", "the quota is full; Data, Space shows what fills it"],
  ["corrupt cluster", "the cluster has a CORRUPT alarm"],
  ["request is too large", "the request is larger than --max-request-bytes allows"],
  ["key is not provided", "a key needs a name"],
  ["revision has been compacted", "this revision was compacted"],
  ["is a future revision", "the store has not reached this revision yet"],
  ["lease not found", "the lease has expired, or was revoked"],
  ["permission denied", "your roles do not permit this"],
  ["authentication failed", "the user name or the password is wrong"],
  ["user name is empty", "authentication is enabled, and the request has no user"],
  ["invalid auth token", "your login has expired"],
  ["revision of auth store is old", "users or roles changed during the request"],
  ["invalid auth management", "the root user and the root role must stay while authentication is enabled"],
  ["user name already exists", "a user with this name already exists"],
  ["role name already exists", "a role with this name already exists"],
  ["user name not found", "there is no user with this name"],
  ["role name not found", "there is no role with this name"],
  ["password length exceeds", "a password can have at most 72 bytes"],
];

/**
 * A clause that explains the error `text`. Jangada's own errors are plain already.
 * @param {string} text
 */
export function plainWords(text) {
  const bare = text.replace(/^etcdserver: /, "");
  return bare === "no leader" ? "the member has no leader" : clauses.find(([part]) => bare.includes(part))?.[1] ?? bare;
}
