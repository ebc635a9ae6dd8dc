// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.spring;

import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.Lifecycle;
import org.springframework.util.StringUtils;

/** The beans that a member needs, and the beans that use it, directly or through others. For the thread that starts or stops the context. */
record RelatedBeans(ConfigurableListableBeanFactory factory) {
    /**
     * Makes the bean {@code lifecycle} start after the beans that the groups need, and before the member's users, whatever their phases.
     * Spring itself orders two beans with life cycles only if one depends directly on the other.
     */
    void orderAround(String lifecycle) {
        Set<String> needed = reached(RaftNode.class, factory::getDependenciesForBean);
        Set<String> users = users();
        needed.stream().filter(this::hasLifecycle)
                .forEach(name -> factory.registerDependentBean(name, lifecycle));
        users.stream().filter(name -> hasLifecycle(name) && !needed.contains(name))
                .forEach(name -> factory.registerDependentBean(lifecycle, name));
    }

    /** The names of the beans that may still call the member while Spring destroys them. */
    List<String> usersWithDestroyMethod() {
        return users().stream().filter(this::hasDestroyMethod).toList();
    }

    /** Makes Spring destroy the member's users before the beans that stop it. A state may use the host too, but must outlast the group. */
    void shutDownAfterUsers() {
        Set<String> needed = reached(RunningGroup.class, factory::getDependenciesForBean);
        for (String user : users()) {
            names(HostShutdown.class).forEach(own -> factory.registerDependentBean(own, user));
            if (!needed.contains(user)) {
                names(RunningGroup.class).forEach(own -> factory.registerDependentBean(own, user));
            }
        }
    }

    /**
     * Makes Spring stop the member before it destroys any bean that does not use the host: each may be a state. Call it only while the
     * context closes, because the end of any such bean then stops the member.
     */
    void shutDownBeforeOthers() {
        Set<String> dependents = reached(RaftHost.class, factory::getDependentBeans);
        for (String own : names(HostShutdown.class)) {
            Arrays.stream(factory.getSingletonNames()).filter(name -> !dependents.contains(name))
                    .forEach(other -> factory.registerDependentBean(other, own));
        }
    }

    private Set<String> users() {
        Set<String> users = reached(RaftHost.class, factory::getDependentBeans);
        users.removeAll(names(RunningGroup.class));
        users.removeAll(names(HostLifecycle.class));
        users.removeAll(names(HostShutdown.class));
        return users;
    }

    private Set<String> reached(Class<?> from, Function<String, String[]> neighbours) {
        Set<String> reached = new LinkedHashSet<>();
        Deque<String> open = new ArrayDeque<>(names(from));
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
