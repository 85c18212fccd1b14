pins=pom.xml

install() {
    cp "$suite/pom.xml" .
    "$here/../../mvnw" -B -q -f "$PWD/pom.xml" org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies "-DoutputDirectory=$PWD/lib"
}

check() {
    "${JAVA_HOME:+$JAVA_HOME/bin/}javac" -J-XX:TieredStopAtLevel=1 -proc:none -parameters -d "$scratch" -cp 'lib/*' "$suite/$1.java"
    "${JAVA_HOME:+$JAVA_HOME/bin/}java" -ea -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$scratch:lib/*" "example.$1"
}
