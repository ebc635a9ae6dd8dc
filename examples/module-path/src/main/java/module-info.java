// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
module example {
    requires io.jangada.raftnode;
}
