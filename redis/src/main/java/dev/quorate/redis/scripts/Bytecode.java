package dev.quorate.redis.scripts;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.protocol.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Prepares the bytecode that Lua 5.1 has compiled from a script's source. Bytecode of a client never gets here.
 *
 * <p>Lua joins a whole chain {@code a .. b .. c} in one instruction, and memory is weighed only after it. A chain of 190 large strings would thus allocate
 * gigabytes. This class cuts long chains into several instructions, from the right as Lua works, so results and errors stay the same.
 */
final class Bytecode {
    private static final int MOST_OPERANDS = 8;

    /** Lua 5.1 reserves no stack for the named parameters of a function with {@code ...}, and has only this many slots to spare. */
    private static final int MOST_PARAMETERS_BEFORE_DOTS = 3;

    private static final int HEADER_BYTES = 12;
    private static final int HEADER_SIZE_T = 8;

    private static final int CONCAT = 21;
    private static final int JMP = 22;
    private static final int FORLOOP = 31;
    private static final int FORPREP = 32;
    private static final int SETLIST = 34;

    /** A jump's distance is stored with this added. */
    private static final int LONGEST_JUMP = (1 << 17) - 1;

    private final ByteBuffer in;
    private final ByteBuffer out;
    private final int lengthBytes;

    private Bytecode(byte[] compiled) {
        in = ByteBuffer.wrap(compiled).order(ByteOrder.nativeOrder());
        // Each new instruction stands for seven operands, which have one each.
        out = ByteBuffer.allocate(2 * compiled.length).order(ByteOrder.nativeOrder());
        lengthBytes = compiled[HEADER_SIZE_T];
    }

    /** @throws Refusal for a function that Lua 5.1 cannot call safely */
    static Bytes prepared(Bytes compiled) {
        Bytecode bytecode = new Bytecode(compiled.array());
        bytecode.copy(HEADER_BYTES);
        bytecode.function();
        return Bytes.wrap(Arrays.copyOf(bytecode.out.array(), bytecode.out.position()));
    }

    private void function() {
        copyString(); // The chunk's name.
        int line = copyInt();
        copy(Integer.BYTES + 1); // The last line, and the number of upvalues.
        int parameters = copyByte();
        if (copyByte() != 0 && parameters > MOST_PARAMETERS_BEFORE_DOTS) {
            throw Refusal.limit(
                    "the parameters of a script's function",
                    "the function in line " + line + " has " + parameters
                            + " parameters before '...', more than the limit of " + MOST_PARAMETERS_BEFORE_DOTS);
        }
        copy(1); // The size of its frame.
        int[] moved = instructions();
        for (int constants = copyInt(); constants > 0; constants--) {
            switch (copyByte()) {
                case 0 -> {}
                case 1 -> copy(1);
                case 3 -> copy(Double.BYTES);
                default -> copyString();
            }
        }
        for (int functions = copyInt(); functions > 0; functions--) {
            function();
        }
        debugInformation(moved);
    }

    /** Returns the new position of each instruction, and of the end. */
    private int[] instructions() {
        int[] code = new int[in.getInt()];
        Arrays.setAll(code, at -> in.getInt());
        boolean[] isNumber = new boolean[code.length + 1];
        int[] moved = new int[code.length + 1];
        for (int at = 0; at < code.length; at++) {
            int operation = isNumber[at] ? -1 : operation(code[at]);
            // A long table constructor keeps a count in the place of the next instruction.
            isNumber[at + 1] = operation == SETLIST && c(code[at]) == 0;
            int cuts = operation == CONCAT ? (c(code[at]) - b(code[at]) - 1) / (MOST_OPERANDS - 1) : 0;
            moved[at + 1] = moved[at] + 1 + cuts;
        }
        out.putInt(moved[code.length]);
        for (int at = 0; at < code.length; at++) {
            switch (isNumber[at] ? -1 : operation(code[at])) {
                case CONCAT -> concatenation(code[at]);
                case JMP, FORLOOP, FORPREP ->
                    jump(code[at], moved[at + 1 + (code[at] >>> 14) - LONGEST_JUMP] - moved[at + 1]);
                default -> out.putInt(code[at]);
            }
        }
        return moved;
    }

    /** The operands are the registers B to C, which nothing else needs. */
    private void concatenation(int instruction) {
        int last = c(instruction);
        while (last - b(instruction) >= MOST_OPERANDS) {
            int first = last - (MOST_OPERANDS - 1);
            out.putInt(CONCAT | first << 6 | last << 14 | first << 23);
            last = first;
        }
        out.putInt(instruction & ~(0x1ff << 14) | last << 14);
    }

    private void jump(int instruction, int distance) {
        if (Math.abs(distance) > LONGEST_JUMP) {
            throw Refusal.limit(
                    "the length of a script's block",
                    "a block of the script has " + Math.abs(distance) + " instructions, more than the limit of "
                            + LONGEST_JUMP);
        }
        out.putInt(instruction & 0x3fff | (distance + LONGEST_JUMP) << 14);
    }

    /** The line of each instruction, the local variables with their ranges, and the names of the upvalues. */
    private void debugInformation(int[] moved) {
        int lines = in.getInt();
        out.putInt(moved[lines]);
        for (int at = 0; at < lines; at++) {
            int line = in.getInt();
            for (int part = moved[at]; part < moved[at + 1]; part++) {
                out.putInt(line);
            }
        }
        for (int locals = copyInt(); locals > 0; locals--) {
            copyString();
            out.putInt(moved[in.getInt()]).putInt(moved[in.getInt()]);
        }
        for (int upvalues = copyInt(); upvalues > 0; upvalues--) {
            copyString();
        }
    }

    private static int operation(int instruction) {
        return instruction & 0x3f;
    }

    private static int b(int instruction) {
        return instruction >>> 23;
    }

    private static int c(int instruction) {
        return instruction >>> 14 & 0x1ff;
    }

    private void copyString() {
        long length = lengthBytes == Long.BYTES ? in.getLong(in.position()) : in.getInt(in.position());
        copy(lengthBytes + (int) length);
    }

    private int copyInt() {
        int value = in.getInt();
        out.putInt(value);
        return value;
    }

    private int copyByte() {
        byte value = in.get();
        out.put(value);
        return value & 0xff;
    }

    private void copy(int bytes) {
        out.put(in.array(), in.position(), bytes);
        in.position(in.position() + bytes);
    }
}
