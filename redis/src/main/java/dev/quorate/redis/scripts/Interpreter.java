package dev.quorate.redis.scripts;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.commands.CommandError;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.util.List;

/** Compiles and runs scripts. Each worker thread has an interpreter of its own, which no other thread uses. */
public interface Interpreter extends AutoCloseable {
    /** The commands that a running script calls. */
    interface Calls {
        /**
         * Runs a command on the script's keys. An error that Redis has too comes back as a {@link Reply.Failure}.
         *
         * @param request the command's name and its arguments
         * @throws Refusal which should end the script at once. It is the reply even if the script catches it
         */
        Reply call(List<Bytes> request);
    }

    /** Opens the interpreter of the calling thread, which needs the large stack of the {@link Workers}. */
    static Interpreter open() {
        return new LuaInterpreter(Watchdog::ofCallingThread);
    }

    /**
     * Loads Lua's native library, on any thread. Otherwise the first script does that.
     *
     * @throws Refusal if no script can run on this machine
     */
    static void loadLibrary() {
        LuaLibrary.newState().close();
    }

    /**
     * It is called before each run. The script keeps its bytecode.
     *
     * @throws CommandError with the text of Redis, if the source does not compile
     */
    void compile(Script script);

    /**
     * Runs a script that compiles. It runs again if its step is repeated.
     *
     * @return the script's result, or its error; either keeps what the script has changed
     * @throws Refusal for an exceeded limit, which discards what the script has changed
     */
    Reply run(Script script, List<Bytes> keys, List<Bytes> arguments, Calls calls);

    @Override
    void close();
}
