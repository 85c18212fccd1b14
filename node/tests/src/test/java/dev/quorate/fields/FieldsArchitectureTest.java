package dev.quorate.fields;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.domain.JavaClasses;
import dev.quorate.core.DeterminismTraps;
import dev.quorate.core.ShippedClasses;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class FieldsArchitectureTest {
    private final JavaClasses shipped = ShippedClasses.beside(JsonFieldReader.class);

    @Test
    void clientsCanUseTheEncodingWithoutCoreAndJackson() {
        classes()
                .that()
                .haveFullyQualifiedName(OrderedEncoding.class.getName())
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("java..", "org.jspecify..")
                .check(shipped);
    }

    @Test
    void runsTheSameWayTwice() {
        classes().should(DeterminismTraps.runTheSameWayTwice()).check(shipped);
    }
}
