package dev.quorate.simulation.check;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Decimal;

/** How the value of a linearizable key carries the number that names its writes. */
public interface ValueForm {
    /** The number alone, which increments need. */
    ValueForm DECIMAL = new ValueForm() {
        @Override
        public Bytes valueOf(long number) {
            return Decimal.text(number);
        }

        @Override
        public long numberIn(Bytes value) {
            return Decimal.parse(value).orElseThrow();
        }
    };

    Bytes valueOf(long number);

    long numberIn(Bytes value);
}
