-- Builds the world that a script sees, from lists of what is allowed. The real globals stay out of its reach, since it has no getfenv, load or debug.
-- The arguments are functions of ScriptRun.java. Each raises an error once the script is refused.
local call, try, sha1hex, count, weigh, refuse, random, seed, hookInstructions = ...

local error, newproxy, pcall, rawget, select, setfenv, setmetatable = error, newproxy, pcall, rawget, select, setfenv, setmetatable
local tonumber, tostring, type, unpack, xpcall = tonumber, tostring, type, unpack, xpcall
local find, gmatch, gsub, match, sub = string.find, string.gmatch, string.gsub, string.match, string.sub
local floor, modf, getinfo, sethook = math.floor, math.modf, debug.getinfo, debug.sethook
java = nil

local function copy(from, names)
    local to = {}
    for name in gmatch(names, "%S+") do
        to[name] = assert(from[name], name)
    end
    return to
end

-- Memory -------------------------------------------------------------------------------------------------------------------------------------------

-- Each cycle of the collector runs at once, and finds one dead sentinel. Its finalizer weighs what is still alive, even in the middle of a library
-- function such as string.rep. The weak table tells whether a sentinel is waiting.
collectgarbage("setstepmul", 0)
local prototype = newproxy(true)
local sentinel = setmetatable({}, { __mode = "v" })

local function placeSentinel()
    sentinel[1] = newproxy(prototype)
    -- These stack slots may be registers of the script, in which a copy would keep the sentinel alive.
    local _, _, _, _, _, _, _, _ = nil
end

getmetatable(prototype).__gc = function()
    if not sentinel[1] then
        weigh()
        placeSentinel()
    end
end

-- Errors -------------------------------------------------------------------------------------------------------------------------------------------

-- Follows each error that a script catches, and raises it again if it was a refusal. The error may also be the overflow of a stack that had no room for the
-- hook or the finalizer, so this does the work of both.
local function caught()
    count()
    if not sentinel[1] then
        weigh()
    end
    placeSentinel()
end

local function messageOf(failure)
    local message = type(failure) == "table" and rawget(failure, "err")
    return (type(message) == "string" or type(message) == "number") and message
end

local function afterPcall(succeeded, ...)
    if succeeded then
        return true, ...
    end
    caught()
    return false, messageOf((...)) or (...)
end

-- The handler runs after the stack has unwound. Lua's own xpcall would run it inside of the hook that raised the error, where no hook fires.
local function afterXpcall(handler, succeeded, ...)
    if succeeded then
        return true, ...
    end
    caught()
    local handled, result = pcall(handler, (...))
    if not handled then
        caught()
    end
    return false, result
end

local digest

local function scriptLine()
    for level = 3, 10 do
        local frame = getinfo(level, "Sl")
        if frame and frame.source == "@user_script" then
            return frame.currentline
        end
    end
end

-- Makes the reply for an error that ends the script. A tail call of a function of this file leaves no line of the script on the stack.
local function describe(failure)
    local line = scriptLine()
    local message
    if type(failure) == "table" then
        message = messageOf(failure) or "ERR unknown error"
    else
        message = "ERR " .. gsub(tostring(failure), "^sandbox:%d+: ", line and "user_script:" .. line .. ": " or "")
    end
    local place = line and ", on @user_script:" .. line .. "." or "."
    return { err = match(message, "^%Z*") .. " script: " .. digest .. place }
end

-- Libraries ----------------------------------------------------------------------------------------------------------------------------------------

-- Redis has these names, and would go on with the script. So using one is a refusal, which discards the script's writes.
local function withRefused(library, prefix, names, otherwise)
    local refused = {}
    for name in gmatch(names, "%S+") do
        refused[name] = prefix .. name
    end
    return setmetatable(library, {
        __index = function(_, name)
            if refused[name] then
                refuse(refused[name])
            elseif otherwise then
                error(otherwise(name), 2)
            end
        end,
    })
end

-- Lua 5.1 matches by recursion in C, as deep as the pattern is long, and does not check its stack.
local function checkPattern(_, pattern)
    if type(pattern) == "string" and #pattern > 16384 then
        refuse("a pattern of more than 16384 bytes")
    end
end

local strings = withRefused(copy(string, "byte char format len lower rep reverse sub upper"), "string.", "dump")

function strings.find(...)
    local _, pattern, _, plain = ...
    checkPattern(nil, not plain and pattern)
    return find(...)
end

function strings.gmatch(...)
    checkPattern(...)
    return gmatch(...)
end

function strings.gsub(...)
    checkPattern(...)
    return gsub(...)
end

function strings.match(...)
    checkPattern(...)
    return match(...)
end

strings.gfind = strings.gmatch
getmetatable("").__index = strings
getmetatable("").__metatable = false

local tables = copy(table, "concat foreach foreachi getn insert maxn remove sort")

local maths = copy(math, [[abs acos asin atan atan2 ceil cos cosh deg exp floor fmod frexp huge ldexp log log10 max min mod modf pi pow rad sin sinh
    sqrt tan tanh]])

local function integer(position, name, value)
    local number = tonumber(value)
    if not number then
        error("bad argument #" .. position .. " to '" .. name .. "' (number expected, got " .. type(value) .. ")", 3)
    end
    return (modf(number))
end

-- Lua's own generator is that of the process, so a seed would reach other scripts.
function maths.random(...)
    local given, first, second = select("#", ...), ...
    if given == 0 then
        return random()
    elseif given > 2 then
        error("wrong number of arguments", 2)
    end
    local low, high = 1, integer(1, "random", first)
    if given == 2 then
        low, high = high, integer(2, "random", second)
    end
    if low > high then
        error("bad argument #" .. given .. " to 'random' (interval is empty)", 2)
    end
    return floor(random() * (high - low + 1)) + low
end

function maths.randomseed(value)
    seed(integer(1, "randomseed", value))
end

local redis = withRefused({ call = call, pcall = try, sha1hex = sha1hex }, "redis.", [[acl_check_cmd breakpoint debug log set_repl setresp
    LOG_DEBUG LOG_NOTICE LOG_VERBOSE LOG_WARNING REDIS_VERSION REDIS_VERSION_NUM REPL_ALL REPL_AOF REPL_NONE REPL_REPLICA REPL_SLAVE]])

function redis.replicate_commands()
    return true
end

local function isOneString(...)
    return select("#", ...) == 1 and type((...)) == "string"
end

function redis.status_reply(...)
    return isOneString(...) and { ok = ... } or { err = "ERR wrong number or type of arguments" }
end

-- The first word is the error's code. A single word gets the code ERR.
function redis.error_reply(...)
    if not isOneString(...) then
        return { err = "ERR wrong number or type of arguments" }
    end
    local text = match(..., "^%-?(%Z*)")
    local space = find(text, " ", 1, true)
    local code, message = "ERR", text
    if space then
        code, message = sub(text, 1, space - 1), sub(text, space + 1)
    end
    local first = find(message, "[^\r\n]")
    return { err = code .. " " .. (first and match(message, "^.*[^\r\n]", first) or "") }
end

local globals = withRefused(
    copy(_G, "_VERSION assert error getmetatable ipairs next pairs rawequal rawget rawset select setmetatable tonumber tostring type"),
    "",
    "bit cjson cmsgpack collectgarbage coroutine gcinfo load loadstring struct",
    function(name)
        return "Script attempted to access nonexistent global variable '" .. (type(name) == "string" and name or type(name)) .. "'"
    end
)

function globals.pcall(...)
    return afterPcall(pcall(...))
end

function globals.xpcall(body, handler)
    return afterXpcall(handler, pcall(body))
end

-- Lua 5.1 counts the results in a C int, which a wide range overflows.
function globals.unpack(list, first, last)
    if type(list) == "table" then
        local from, to = tonumber(first) or 1, tonumber(last) or #list
        if not (from > -2 ^ 30 and from < 2 ^ 30 and to > -2 ^ 30 and to < 2 ^ 30) then
            error("too many results to unpack", 2)
        end
    end
    return unpack(list, first, last)
end

-- Runs ---------------------------------------------------------------------------------------------------------------------------------------------

local function refuseWrite()
    error("Attempt to modify a readonly table", 2)
end

-- A script sees a shared table only through an empty one that is made for its run. So what rawset or table.insert put there ends with the run.
local views = {}
for name, shared in pairs({ _G = globals, math = maths, redis = redis, string = strings, table = tables }) do
    views[name] = { __index = shared, __newindex = refuseWrite, __metatable = false }
end

-- Returns the script's result, or its error as a table. Without that, it raises an error.
local function run(script, inputs)
    for name, view in next, views do
        globals[name] = setmetatable({}, view)
    end
    placeSentinel()
    digest, globals.KEYS, globals.ARGV = inputs()
    setfenv(script, globals._G)
    sethook(count, "", hookInstructions)
    local succeeded, result = xpcall(script, describe)
    if not succeeded and type(result) ~= "table" then
        error(result)
    end
    return result
end

local function clear()
    sethook()
    for name in next, views do
        globals[name] = false
    end
    globals.KEYS, globals.ARGV = false, false
end

-- Java's functions cannot be called while the state closes.
local function close()
    getmetatable(prototype).__gc = nil
end

return run, clear, close
