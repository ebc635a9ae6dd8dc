// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.java17;

import static org.objectweb.asm.Opcodes.ACC_INTERFACE;
import static org.objectweb.asm.Opcodes.ACC_PRIVATE;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ACC_SYNTHETIC;
import static org.objectweb.asm.Opcodes.F_SAME;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.NEW;
import static org.objectweb.asm.Opcodes.V17;
import static org.objectweb.asm.Opcodes.V21;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TypeInsnNode;

/**
 * Turns a class file of Java 21 into one of Java 17. Only two things that javac emits need a translation:
 *
 * <ul>
 * <li>A pattern switch asks {@code SwitchBootstraps.typeSwitch} for the number of its case. It now asks a private method that tries
 *     {@code instanceof} for each case.
 * <li>An exhaustive switch throws {@code MatchException} if no case matches. It now throws {@code IllegalStateException}.
 * </ul>
 */
final class Downgrade {
    /** The start of the names of the added methods. */
    static final String SELECTOR = "typeSwitch$";

    private static final Set<String> BOOTSTRAPS_OF_17 = Set.of("java/lang/invoke/LambdaMetafactory",
            "java/lang/invoke/StringConcatFactory", "java/lang/runtime/ObjectMethods");
    private static final String TYPE_SWITCH = "(Ljava/lang/Object;I)I";
    private static final String MATCH_EXCEPTION = "java/lang/MatchException";
    private static final String REPLACEMENT = "java/lang/IllegalStateException";

    private Downgrade() {}

    /**
     * Returns the converted class, or nothing if Java 17 can already load it.
     *
     * @throws IllegalArgumentException if the class has a version or a dynamic call that this step does not know
     */
    static Optional<byte[]> of(byte[] classFile) {
        ClassReader reader = new ClassReader(classFile);
        int version = reader.readInt(4); // A preview sets the upper half.
        if (version >= 0 && version <= V17) {
            return Optional.empty();
        }
        if (version != V21) {
            throw new IllegalArgumentException("%s has the class file version %d.%d, not %d.0"
                    .formatted(reader.getClassName(), version & 0xffff, version >>> 16, V21));
        }
        ClassNode type = new ClassNode();
        reader.accept(type, 0);
        type.version = V17;
        for (MethodNode method : List.copyOf(type.methods)) {
            for (AbstractInsnNode instruction : method.instructions.toArray()) {
                translate(type, method, instruction);
            }
        }
        ClassWriter writer = new ClassWriter(0);
        type.accept(writer);
        return Optional.of(writer.toByteArray());
    }

    private static void translate(ClassNode type, MethodNode method, AbstractInsnNode instruction) {
        if (instruction instanceof InvokeDynamicInsnNode call
                && !BOOTSTRAPS_OF_17.contains(call.bsm.getOwner())) {
            if (!isSwitchOverTypes(call)) {
                throw new IllegalArgumentException(type.name + "." + method.name
                        + " has an unknown call of " + call.bsm.getName()
                        + ". For Java 17, a switch must not mix patterns with constants");
            }
            MethodNode selector = selector(SELECTOR + type.methods.size(), call.bsmArgs);
            type.methods.add(selector);
            method.instructions.set(call,
                    new MethodInsnNode(INVOKESTATIC, type.name, selector.name, TYPE_SWITCH,
                            (type.access & ACC_INTERFACE) != 0));
        } else if (instruction instanceof TypeInsnNode creation && creation.getOpcode() == NEW
                && creation.desc.equals(MATCH_EXCEPTION)) {
            creation.desc = REPLACEMENT;
        } else if (instruction instanceof MethodInsnNode call
                && call.owner.equals(MATCH_EXCEPTION)) {
            call.owner = REPLACEMENT;
        }
    }

    private static boolean isSwitchOverTypes(InvokeDynamicInsnNode call) {
        return call.bsm.getOwner().equals("java/lang/runtime/SwitchBootstraps")
                && call.bsm.getName().equals("typeSwitch")
                && call.desc.equals(TYPE_SWITCH)
                && List.of(call.bsmArgs).stream().allMatch(Type.class::isInstance);
    }

    /*
     * Follows the Javadoc of typeSwitch(target, restart): -1 for null, or else the first matching case from restart on, or else the number
     * of cases. After a guard has failed, the switch calls again with a later restart.
     */
    private static MethodNode selector(String name, Object[] cases) {
        MethodNode selector = new MethodNode(ACC_PRIVATE | ACC_STATIC | ACC_SYNTHETIC, name,
                TYPE_SWITCH, null, null);
        GeneratorAdapter code = new GeneratorAdapter(selector, selector.access, name, TYPE_SWITCH);
        Label present = new Label();
        code.loadArg(0);
        code.ifNonNull(present);
        returnOrGoOn(code, -1, present);
        for (int number = 0; number < cases.length; number++) {
            Label next = new Label();
            code.loadArg(0);
            code.instanceOf((Type) cases[number]);
            code.ifZCmp(GeneratorAdapter.EQ, next);
            code.loadArg(1);
            code.push(number);
            code.ifICmp(GeneratorAdapter.GT, next);
            returnOrGoOn(code, number, next);
        }
        code.push(cases.length);
        code.returnValue();
        selector.visitMaxs(2, 2);
        return selector;
    }

    private static void returnOrGoOn(GeneratorAdapter code, int result, Label otherwise) {
        code.push(result);
        code.returnValue();
        code.mark(otherwise);
        code.getDelegate().visitFrame(F_SAME, 0, null, 0, null);
    }
}
