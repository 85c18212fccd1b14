package dev.quorate.server.grpc.kv;

import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.proto.kv.v1.MultiGetResponse;
import dev.quorate.proto.kv.v1.MultiWriteResponse;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.server.grpc.wire.FieldWriter;

/** The kinds of a client's operation on one key, with the fields of their answers. */
enum KeyCall {
    GET(AnswerLayouts::get, PipelineResponse.Outcome.GET_FIELD_NUMBER, MultiGetResponse.RESPONSE_FIELD_NUMBER),
    PUT(AnswerLayouts::put, PipelineResponse.Outcome.PUT_FIELD_NUMBER, MultiWriteResponse.PUT_FIELD_NUMBER),
    DELETE(AnswerLayouts::delete, PipelineResponse.Outcome.DELETE_FIELD_NUMBER, MultiWriteResponse.DELETE_FIELD_NUMBER),
    INCREMENT(
            AnswerLayouts::increment,
            PipelineResponse.Outcome.INCREMENT_FIELD_NUMBER,
            MultiWriteResponse.INCREMENT_FIELD_NUMBER),
    UPDATE_SET(
            AnswerLayouts::updateSet,
            PipelineResponse.Outcome.UPDATE_SET_FIELD_NUMBER,
            MultiWriteResponse.UPDATE_SET_FIELD_NUMBER);

    @SuppressWarnings("ImmutableEnumChecker") // A reference to a static method.
    final FieldWriter.Layout<ClientAnswer> answer;

    /** The number of the answer in an outcome of a pipeline. */
    final int pipelineField;

    /** The same in an outcome of MultiGet or MultiWrite. */
    final int multiField;

    KeyCall(FieldWriter.Layout<ClientAnswer> answer, int pipelineField, int multiField) {
        this.answer = answer;
        this.pipelineField = pipelineField;
        this.multiField = multiField;
    }
}
