// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.spring;

import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.Lifecycle;
import org.springframework.util.StringUtils;

/** The beans that a member needs, and the beans that use it, directly or through others. For the thread that starts or stops the context. */
record RelatedBeans(ConfigurableListableBeanFactory factory) {
    private static final String SHUTDOWN_STEP = "raftShutdownStep";
    private static final String FIRST_STEP = "raftFirstDestructionStep";

    /**
     * Makes the bean {@code lifecycle} start after the beans that the groups need, and stop before them, whatever their phases. Spring itself
     * orders two beans with life cycles only if one depends directly on the other.
     */
    void orderAfterNeeds(String lifecycle) {
        neededLifecycles().forEach(name -> factory.registerDependentBean(name, lifecycle));
    }

    /** Makes the bean {@code lifecycle} start before the other beans that depend on a bean of {@code used}, and stop after them. */
    void orderBeforeUsers(String lifecycle, Class<?> used) {
        Set<String> needed = needed();
        dependents(used).stream().filter(name -> hasLifecycle(name) && !needed.contains(name))
                .forEach(name -> factory.registerDependentBean(lifecycle, name));
    }

    /** The names of the beans that may still call a node while Spring destroys them. */
    List<String> usersWithDestroyMethod() {
        return users().stream().filter(this::hasDestroyMethod).toList();
    }

    /** The names of the other beans that depend on the host, and have a destroy method. Each may hold the storage of a group. */
    List<String> otherDependentsWithDestroyMethod() {
        Set<String> others = dependents(RaftHost.class);
        others.removeAll(users());
        return others.stream().filter(this::hasDestroyMethod).toList();
    }

    /** The beans that the groups need, and that Spring stops before it destroys any bean. */
    List<String> neededLifecycles() {
        return needed().stream().filter(this::hasLifecycle).toList();
    }

    /** The groups of {@code host} whose nodes are no beans. Any bean may hold their storage, and Spring would not know. */
    List<Long> undeclaredGroups(RaftHost host) {
        List<Long> groups = new ArrayList<>(host.startedGroups());
        for (String name : names(RaftNode.class)) {
            // Without a started group, the host may not be open, and the call would open it.
            if (!groups.isEmpty() && factory.getSingleton(name) instanceof RaftNode<?> node) {
                try {
                    groups.remove(Long.valueOf(node.details().group()));
                } catch (IllegalStateException _) {
                    groups.clear();
                }
            }
        }
        return groups;
    }

    /** Makes Spring run {@code step} before it destroys the beans that exist now, because it destroys the newest bean first. */
    void runBeforeDestruction(DisposableBean step) {
        register(FIRST_STEP, step);
    }

    /**
     * Makes Spring run {@code shutdown} after it has destroyed the users of the nodes, and before it destroys any other bean.
     * Call it only while the context closes, because the end of any such bean then stops the member.
     */
    void shutDownBetweenUsersAndOthers(HostShutdown shutdown) {
        // The step has a name of its own. A state may depend on the shutdown's bean, and Spring would break that cycle at the state.
        Set<String> users = users();
        for (String name : factory.getSingletonNames()) {
            if (users.contains(name)) {
                factory.registerDependentBean(SHUTDOWN_STEP, name);
            } else {
                factory.registerDependentBean(name, SHUTDOWN_STEP);
            }
        }
        register(SHUTDOWN_STEP, shutdown);
    }

    private void register(String name, DisposableBean step) {
        if (factory instanceof DefaultSingletonBeanRegistry registry) {
            registry.registerDisposableBean(name, step);
        }
    }

    /* A bean that depends on a node is newer than its group. One that only depends on the host may be a group's storage. */
    private Set<String> users() {
        Set<String> users = dependents(RaftNode.class);
        users.removeAll(needed());
        return users;
    }

    private Set<String> needed() {
        return reached(names(RaftNode.class), factory::getDependenciesForBean);
    }

    private Set<String> dependents(Class<?> type) {
        Set<String> dependents = reached(names(type), factory::getDependentBeans);
        own().forEach(dependents::remove);
        return dependents;
    }

    private List<String> own() {
        return Stream.of(RunningGroup.class, HostLifecycle.class, HostShutdown.class)
                .flatMap(type -> names(type).stream()).toList();
    }

    private Set<String> reached(List<String> from, Function<String, String[]> neighbours) {
        Set<String> reached = new LinkedHashSet<>();
        Deque<String> open = new ArrayDeque<>(from);
        while (!open.isEmpty()) {
            for (String name : neighbours.apply(open.remove())) {
                if (reached.add(name)) {
                    open.add(name);
                }
            }
        }
        return reached;
    }

    private List<String> names(Class<?> type) {
        return List.of(factory.getBeanNamesForType(type, false, false));
    }

    private boolean hasLifecycle(String name) {
        return factory.getSingleton(name) instanceof Lifecycle;
    }

    private boolean hasDestroyMethod(String name) {
        Object bean = factory.getSingleton(name);
        if (bean instanceof DisposableBean || bean instanceof AutoCloseable) {
            return true;
        }
        if (bean == null || !factory.containsBeanDefinition(name)
                || !(factory.getMergedBeanDefinition(name) instanceof RootBeanDefinition merged)) {
            return false;
        }
        RootBeanDefinition resolved = merged.cloneBeanDefinition();
        resolved.setTargetType(bean.getClass());
        resolved.resolveDestroyMethodIfNecessary();
        return StringUtils.hasText(resolved.getDestroyMethodName())
                || !merged.getExternallyManagedDestroyMethods().isEmpty(); // @PreDestroy
    }
}
