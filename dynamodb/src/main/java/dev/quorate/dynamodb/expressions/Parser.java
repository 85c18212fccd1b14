package dev.quorate.dynamodb.expressions;

import static dev.quorate.dynamodb.requests.DynamoException.validation;
import static java.util.Objects.requireNonNull;

import dev.quorate.dynamodb.items.AttributeType;
import dev.quorate.dynamodb.items.AttributeValue;
import dev.quorate.dynamodb.items.Utf8;
import dev.quorate.dynamodb.requests.DynamoException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Parses one expression by recursive descent, replaces its placeholders, and checks what can be checked without an item.
 *
 * <pre>
 * condition  = term {OR term}            term = factor {AND factor}
 * factor     = NOT factor | "(" condition ")" | function | operand comparator operand
 *            | operand BETWEEN operand AND operand | operand IN "(" operand {"," operand} ")"
 * update     = section {section}         section = (SET | REMOVE | ADD | DELETE) action {"," action}
 * action     = path "=" sum | path | path value
 * sum        = operand [("+" | "-") operand]
 * operand    = path | value | function | "(" operand ")", and in an update "(" sum ")"
 * projection = path {"," path}
 * </pre>
 */
final class Parser {
    private static final int MAX_BYTES = 4096;

    /** Comparators, functions, AND, OR, NOT, + and - count alike. */
    private static final int MAX_OPERATORS = 300;

    /** Bounds the recursion. Parentheses that are not redundant need an operator for each level but the innermost. */
    private static final int MAX_DEPTH = MAX_OPERATORS + 1;

    private static final String SIZE = "size";
    private static final String IF_NOT_EXISTS = "if_not_exists";
    private static final String LIST_APPEND = "list_append";

    private final Tokens tokens;
    private final Placeholders placeholders;
    private boolean inUpdate;
    private int operators;
    private int depth;
    private int pathSteps;

    Parser(String text, Placeholders placeholders) {
        if (text.isEmpty()) {
            throw validation("The expression can not be empty;");
        }
        int bytes = Utf8.length(text);
        if (bytes > MAX_BYTES) {
            throw validation("Expression size has exceeded the maximum allowed size; expression size: " + bytes);
        }
        this.tokens = new Tokens(text);
        this.placeholders = placeholders;
    }

    Condition condition() {
        Condition condition = disjunction();
        tokens.expect(Tokens.Kind.END);
        return condition;
    }

    Projection projection() {
        List<DocumentPath> paths = new ArrayList<>();
        do {
            paths.add(path());
        } while (tokens.accept(Tokens.Kind.COMMA));
        tokens.expect(Tokens.Kind.END);
        return Projection.of(paths);
    }

    Update update() {
        inUpdate = true;
        List<Update.Action> actions = new ArrayList<>();
        Set<Update.Kind> sections = EnumSet.noneOf(Update.Kind.class);
        do {
            Update.Kind section = section();
            if (!sections.add(section)) {
                throw validation("The \"" + section + "\" section can only be used once in an update expression;");
            }
            do {
                actions.add(action(section));
            } while (tokens.accept(Tokens.Kind.COMMA));
        } while (tokens.peek(0) != Tokens.Kind.END);
        return new Update(actions, Operand.WRONG_TYPE);
    }

    /** Of all paths that it has parsed. */
    int pathSteps() {
        return pathSteps;
    }

    private Condition disjunction() {
        Condition first = conjunction();
        if (tokens.peek(0) != Tokens.Kind.OR) {
            return first;
        }
        List<Condition> terms = new ArrayList<>(List.of(first));
        while (acceptOperator(Tokens.Kind.OR)) {
            terms.add(conjunction());
        }
        return new Condition.Or(terms);
    }

    private Condition conjunction() {
        Condition first = factor();
        if (tokens.peek(0) != Tokens.Kind.AND) {
            return first;
        }
        List<Condition> factors = new ArrayList<>(List.of(first));
        while (acceptOperator(Tokens.Kind.AND)) {
            factors.add(factor());
        }
        return new Condition.And(factors);
    }

    private Condition factor() {
        if (acceptOperator(Tokens.Kind.NOT)) {
            return new Condition.Not(factor());
        }
        if (tokens.peek(0) == Tokens.Kind.OPEN && !tokens.isComparedBehind(0)) {
            open();
            Condition inner = disjunction();
            close();
            return inner;
        }
        return atFunction() && !tokens.isComparedBehind(1) ? conditionFunction() : comparison();
    }

    private Condition conditionFunction() {
        String name = functionName();
        Operator operator = Operator.written(name);
        List<Operand> operands = operands();
        if (operator == null) {
            throw misplaced(name);
        }
        return operator.checked(
                counted(name, operands, operator == Operator.EXISTS || operator == Operator.NOT_EXISTS ? 1 : 2));
    }

    private Condition comparison() {
        Operand left = operand();
        if (acceptOperator(Tokens.Kind.BETWEEN)) {
            Operand lower = operand();
            tokens.expect(Tokens.Kind.AND);
            return Operator.BETWEEN.checked(List.of(left, lower, operand()));
        }
        if (acceptOperator(Tokens.Kind.IN)) {
            List<Operand> operands = operands();
            operands.add(0, left);
            return Operator.IN.checked(operands);
        }
        Operator comparator = requireNonNull(Operator.written(tokens.take(Tokens.Kind.COMPARATOR)));
        countOperator();
        return comparator.checked(List.of(left, operand()));
    }

    private Update.Kind section() {
        Tokens.Kind keyword = tokens.peek(0);
        Update.Kind section = switch (keyword) {
            case SET -> Update.Kind.SET;
            case REMOVE -> Update.Kind.REMOVE;
            case ADD -> Update.Kind.ADD;
            case DELETE -> Update.Kind.DELETE;
            default -> throw tokens.syntaxError();
        };
        tokens.expect(keyword);
        return section;
    }

    private Update.Action action(Update.Kind section) {
        DocumentPath path = path();
        if (section == Update.Kind.REMOVE) {
            return new Update.Action(section, path, null);
        }
        if (section == Update.Kind.SET) {
            tokens.expectEquals();
            return new Update.Action(section, path, sum());
        }
        Operand.Constant constant = constant();
        AttributeType type = constant.type();
        if (!type.isSet() && !(type == AttributeType.N && section == Update.Kind.ADD)) {
            throw validation("Incorrect operand type for operator or function; operator: " + section
                    + ", operand type: " + longName(type) + ", typeSet: ALLOWED_FOR_ADD_OPERAND");
        }
        return new Update.Action(section, path, constant);
    }

    private static String longName(AttributeType type) {
        return switch (type) {
            case S -> "STRING";
            case N -> "NUMBER";
            case B -> "Binary";
            case L -> "LIST";
            case M -> "MAP";
            default -> type.name();
        };
    }

    private Operand sum() {
        Operand left = operand();
        boolean subtracts = acceptOperator(Tokens.Kind.MINUS);
        if (!subtracts && !acceptOperator(Tokens.Kind.PLUS)) {
            return left;
        }
        Operand right = operand();
        Operator.checkTypes(subtracts ? "-" : "+", List.of(left, right), type -> type == AttributeType.N);
        return new Operand.Sum(left, right, subtracts);
    }

    private Operand operand() {
        if (tokens.peek(0) == Tokens.Kind.OPEN) {
            open();
            Operand inner = inUpdate ? sum() : operand();
            close();
            return inner;
        }
        return tokens.peek(0) == Tokens.Kind.VALUE_PLACEHOLDER ? constant() : atFunction() ? operandFunction() : path();
    }

    private Operand operandFunction() {
        String name = functionName();
        List<Operand> operands = operands();
        if (!inUpdate && name.equals(SIZE)) {
            Operator.checkTypes(name, counted(name, operands, 1), Operand.Size::isDefinedFor);
            return new Operand.Size(operands.get(0));
        }
        if (inUpdate && name.equals(IF_NOT_EXISTS)) {
            return new Operand.IfNotExists(
                    Operator.pathOf(name, counted(name, operands, 2).get(0)), operands.get(1));
        }
        if (inUpdate && name.equals(LIST_APPEND)) {
            Operator.checkTypes(name, counted(name, operands, 2), type -> type == AttributeType.L);
            return new Operand.ListAppend(operands.get(0), operands.get(1));
        }
        throw misplaced(name);
    }

    private boolean atFunction() {
        return tokens.peek(0) == Tokens.Kind.WORD && tokens.peek(1) == Tokens.Kind.OPEN;
    }

    private String functionName() {
        countOperator();
        return tokens.take(Tokens.Kind.WORD);
    }

    private DynamoException misplaced(String function) {
        boolean ofUpdates = function.equals(IF_NOT_EXISTS) || function.equals(LIST_APPEND);
        if (!ofUpdates && !function.equals(SIZE) && Operator.written(function) == null) {
            return validation("Invalid function name; function: " + function);
        }
        String where = inUpdate ? "in an update" : ofUpdates ? "in a condition" : "to be used this way in an";
        return validation("The function is not allowed " + where + " expression; function: " + function);
    }

    private static List<Operand> counted(String function, List<Operand> operands, int expected) {
        if (operands.size() != expected) {
            throw validation("Incorrect number of operands for operator or function; operator or function: " + function
                    + ", number of operands: " + operands.size());
        }
        return operands;
    }

    private List<Operand> operands() {
        tokens.expect(Tokens.Kind.OPEN);
        List<Operand> operands = new ArrayList<>();
        do {
            operands.add(operand());
        } while (tokens.accept(Tokens.Kind.COMMA));
        tokens.expect(Tokens.Kind.CLOSE);
        return operands;
    }

    private Operand.Constant constant() {
        return new Operand.Constant(placeholders.value(tokens.take(Tokens.Kind.VALUE_PLACEHOLDER)));
    }

    private DocumentPath path() {
        List<DocumentPath.Step> steps = new ArrayList<>(1);
        do {
            steps.add(DocumentPath.Step.member(name()));
            while (tokens.accept(Tokens.Kind.OPEN_INDEX)) {
                steps.add(DocumentPath.Step.element(index(tokens.take(Tokens.Kind.NUMBER))));
                tokens.expect(Tokens.Kind.CLOSE_INDEX);
            }
        } while (tokens.accept(Tokens.Kind.DOT));
        if (steps.size() > AttributeValue.MAX_LEVELS) {
            throw validation("The document path has too many nesting levels; nesting levels: " + steps.size());
        }
        pathSteps += steps.size();
        return new DocumentPath(steps);
    }

    private String name() {
        if (tokens.peek(0) == Tokens.Kind.NAME_PLACEHOLDER) {
            return placeholders.name(tokens.take(Tokens.Kind.NAME_PLACEHOLDER));
        }
        String word = tokens.take(Tokens.Kind.WORD);
        if (ReservedWords.contains(word)) {
            throw validation("Attribute name is a reserved keyword; reserved keyword: " + word);
        }
        return word;
    }

    private static int index(String digits) {
        try {
            return Integer.parseInt(digits);
        } catch (NumberFormatException huge) {
            throw validation("List index is not within the allowable range; index: [" + digits + "]");
        }
    }

    private void open() {
        if (tokens.isRedundant()) {
            throw validation("The expression has redundant parentheses;");
        }
        if (++depth > MAX_DEPTH) {
            throw tokens.isClosed() ? tooManyOperators() : tokens.unexpectedEnd();
        }
        tokens.expect(Tokens.Kind.OPEN);
    }

    private void close() {
        tokens.expect(Tokens.Kind.CLOSE);
        depth--;
    }

    private boolean acceptOperator(Tokens.Kind kind) {
        boolean found = tokens.accept(kind);
        if (found) {
            countOperator();
        }
        return found;
    }

    private void countOperator() {
        if (++operators > MAX_OPERATORS) {
            throw tooManyOperators();
        }
    }

    private static DynamoException tooManyOperators() {
        return validation("The expression contains too many operators; operator count: " + (MAX_OPERATORS + 1));
    }
}
