package dev.quorate.core;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;

/** Reads the classes of one module for ArchUnit. Tests and fixtures are in the same packages, so a package would not select them. */
public final class ShippedClasses {
    private ShippedClasses() {}

    /** The classes in the jar or folder that holds this one. */
    public static JavaClasses beside(Class<?> type) {
        return new ClassFileImporter()
                .importUrl(type.getProtectionDomain().getCodeSource().getLocation());
    }
}
