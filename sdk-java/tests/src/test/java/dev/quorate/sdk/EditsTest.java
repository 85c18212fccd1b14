package dev.quorate.sdk;

import dev.quorate.core.mistakes.EditsContractTest;

class EditsTest extends EditsContractTest {}
