package dev.quorate.core.mistakes;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A second copy of the project's classes, in which all edits of a module are applied and switched off. All its mistakes share this copy, because the
 * JVM needs seconds to make a new one fast. The other tests keep running on the classes that are shipped.
 */
public final class EditedClasses extends ClassLoader {
    private static final String PROJECT = "dev.quorate.";

    private static @Nullable EditedClasses ofThisModule;

    private final Map<String, byte[]> compiled;
    private final Set<String> mistakes;

    private EditedClasses(List<EditFile> files) {
        super("edited", EditedClasses.class.getClassLoader());
        this.compiled = MemoryCompiler.compile(
                files.stream().collect(Collectors.toMap(EditFile::source, EditFile::editedSource)));
        this.mistakes = files.stream().flatMap(EditFile::mistakes).collect(Collectors.toSet());
    }

    /** The first call in a JVM compiles the edited files, which takes a few seconds. */
    static synchronized EditedClasses ofThisModule() {
        if (ofThisModule == null) {
            ofThisModule = new EditedClasses(EditFile.ofThisModule());
        }
        return ofThisModule;
    }

    public boolean plants(String mistake) {
        return mistakes.contains(mistake);
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        // The copy of Planted asks its loader for the mistakes, so both must mean the same class by this name.
        if (!name.startsWith(PROJECT) || name.equals(EditedClasses.class.getName())) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) {
            return loaded;
        }
        byte[] code = compiled.containsKey(name) ? compiled.get(name) : unedited(name);
        return defineClass(name, code, 0, code.length);
    }

    private byte[] unedited(String name) throws ClassNotFoundException {
        try (InputStream file = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (file == null) {
                throw new ClassNotFoundException(name);
            }
            return file.readAllBytes();
        } catch (IOException failure) {
            throw new ClassNotFoundException(name, failure);
        }
    }
}
