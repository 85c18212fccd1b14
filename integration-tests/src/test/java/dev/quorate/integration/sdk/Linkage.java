package dev.quorate.integration.sdk;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Type;

/** Finds the fields and methods that classes refer to and a class path lacks. The JVM notices one only when it runs that line. */
final class Linkage {
    /** The tags of fields, methods and interface methods in a constant pool. */
    private static final Set<Integer> MEMBER_TAGS = Set.of(9, 10, 11);

    private record Member(String owner, String name, String descriptor) {}

    private Linkage() {}

    /** @param entries a regular expression for the class files of the jar that are checked */
    static Set<String> missing(Path jar, String entries, List<Path> classPath) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path path : classPath) {
            urls.add(path.toUri().toURL());
        }
        Set<String> missing = new TreeSet<>();
        try (ZipFile zip = new ZipFile(jar.toFile());
                URLClassLoader loader =
                        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().matches(entries)) {
                    references(new ClassReader(zip.getInputStream(entry))).stream()
                            .filter(member -> !exists(member, loader))
                            .forEach(member -> missing.add(entry.getName() + " needs " + member));
                }
            }
        }
        return missing;
    }

    private static List<Member> references(ClassReader file) {
        List<Member> members = new ArrayList<>();
        char[] buffer = new char[file.getMaxStringLength()];
        for (int item = 1; item < file.getItemCount(); item++) {
            int offset = file.getItem(item);
            if (offset > 0 && MEMBER_TAGS.contains(file.readByte(offset - 1))) {
                int nameAndType = file.getItem(file.readUnsignedShort(offset + 2));
                members.add(new Member(
                        file.readClass(offset, buffer),
                        file.readUTF8(nameAndType, buffer),
                        file.readUTF8(nameAndType + 2, buffer)));
            }
        }
        return members;
    }

    private static boolean exists(Member member, ClassLoader loader) {
        if (member.owner.startsWith("java/")) {
            return true; // The compiler has checked these, and those of VarHandle have no fixed descriptor.
        }
        try {
            Class<?> owner = Class.forName(member.owner.replace('/', '.'), false, loader);
            return member.name.equals("<init>")
                    ? Arrays.stream(owner.getDeclaredConstructors())
                            .map(Type::getConstructorDescriptor)
                            .anyMatch(member.descriptor::equals)
                    : has(owner, member) || has(Object.class, member);
        } catch (ClassNotFoundException | LinkageError absent) {
            return false;
        }
    }

    private static boolean has(Class<?> type, Member member) {
        Stream<String> declared = member.descriptor.startsWith("(")
                ? Arrays.stream(type.getDeclaredMethods())
                        .filter(method -> method.getName().equals(member.name))
                        .map(Type::getMethodDescriptor)
                : Arrays.stream(type.getDeclaredFields())
                        .filter(field -> field.getName().equals(member.name))
                        .map(field -> Type.getDescriptor(field.getType()));
        return declared.anyMatch(member.descriptor::equals)
                || Stream.concat(Stream.of(type.getSuperclass()), Arrays.stream(type.getInterfaces()))
                        .filter(Objects::nonNull)
                        .anyMatch(parent -> has(parent, member));
    }
}
