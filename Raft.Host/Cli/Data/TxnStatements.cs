using System.Globalization;
using System.Text.RegularExpressions;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Shell;

namespace Raft.Host.Cli;

/// <summary>
/// Reads the statements of <c>raft txn</c>. A value is the rest of its statement, as in <c>raft shell</c>.
/// </summary>
internal static partial class TxnStatements
{
    /// <summary>The statements, for the help and for errors.</summary>
    public const string Forms = "A statement is one of: if KEY = VALUE, if KEY != VALUE, if KEY at INDEX, "
        + "if KEY exists, if KEY missing, put KEY VALUE, put-ttl TIME KEY VALUE, get KEY, list PREFIX, delete KEY, "
        + "delete-prefix PREFIX, else";

    /// <summary>Reads the statements.</summary>
    /// <param name="statements">The statements. Empty ones, and those that begin with #, are skipped.</param>
    /// <param name="warn">Gets a sentence for a statement that may not do what its author wants.</param>
    /// <exception cref="UsageException">One of them is not valid.</exception>
    public static TransactionBody Read(IEnumerable<string> statements, Action<string> warn)
    {
        var conditions = new List<ConditionBody>();
        var (then, other) = (new List<OperationBody>(), new List<OperationBody>());
        var isElse = false;
        foreach (var statement in statements.Where(one => one.TrimStart() is not ([] or ['#', ..])))
        {
            var words = WordsOf(statement);
            if (words is ["else"] && !isElse)
                isElse = true;
            else if (!isElse && Condition(words) is { } condition)
                conditions.Add(condition);
            else
                (isElse ? other : then).Add(Operation(words, statement));
            if (words is ["put" or "set", var key, _] && OptionAtEnd().Match(statement) is { Success: true } option)
                warn($"'{option.Groups[1]}' is part of the value of '{key}'. For a TTL write put-ttl TIME KEY VALUE.");
        }

        return then.Count + other.Count == 0
            ? throw new UsageException($"No statement changes or reads a key. {Forms}.")
            : new TransactionBody(conditions, then, other);
    }

    private static string[] WordsOf(string statement)
    {
        // Tabs separate words only if one follows the first word. Otherwise a key can contain them.
        var first = FirstWord().Match(statement);
        var (name, blanks) = (first.Groups[1].Value.ToLowerInvariant(), first.Groups[2].Success ? " \t" : " ");
        var rest = ShellWords.Split(
            statement[first.Length..], name is "put" or "set" ? 2 : 3, out var isOpen, blanks);
        return isOpen ? throw new UsageException($"'{statement}': a quote is not closed") : [name, .. rest];
    }

    private static ConditionBody? Condition(string[] words) => words switch
    {
        ["if", var key, "exists"] => new ConditionBody(key, Exists: true),
        ["if", var key, "missing"] => new ConditionBody(key, Exists: false),
        ["if", var key, "=", var value] => new ConditionBody(key, Value: value),
        ["if", var key, "!=", var value] => new ConditionBody(key, Value: value, Is: "!="),
        ["if", var key, "at", var index] when long.TryParse(index, CultureInfo.InvariantCulture, out var at)
            && at >= 0 => new ConditionBody(key, Index: at),
        _ => null,
    };

    private static OperationBody Operation(string[] words, string statement) => words switch
    {
        ["put" or "set", var key, var value] => new OperationBody(Put: key, Value: value),
        ["put-ttl", var time, var key, var value] => new OperationBody(Put: key, Value: value, Ttl: time),
        ["get", var key] => new OperationBody(Get: key),
        ["list", var prefix] => new OperationBody(List: prefix),
        ["delete", var key] => new OperationBody(Delete: key),
        ["delete-prefix", var prefix] => new OperationBody(DeletePrefix: prefix),
        _ => throw new UsageException($"'{statement}' is not a statement. {Forms}."),
    };

    [GeneratedRegex(@"\A[ \t]*[""']?([^ \t""']*)[""']?(\t)?")]
    private static partial Regex FirstWord();

    [GeneratedRegex(@"[ \t](--ttl[ =]\w+) *\z")]
    private static partial Regex OptionAtEnd();
}
