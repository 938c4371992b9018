using System.CommandLine;
using System.Text;
using System.Text.Json;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Output;
using Raft.Host.Shell;

namespace Raft.Host.Cli;

/// <summary><c>raft txn STATEMENT…</c>.</summary>
internal sealed class TxnVerb : ClientVerb
{
    private const string Statements = "A statement is one of: if KEY = VALUE, if KEY != VALUE, if KEY at INDEX, "
        + "if KEY exists, if KEY missing, put KEY VALUE, get KEY, list PREFIX, delete KEY, delete-prefix PREFIX, else";

    private readonly Argument<string[]> _statements = new("STATEMENT")
    {
        Description = $"{Statements}. Without arguments: one on each line of standard input",
        Arity = ArgumentArity.ZeroOrMore,
    };

    public TxnVerb()
        : base(
            "txn",
            "Change several keys together, or none of them. Exit code 1 if a condition does not hold.",
            "raft txn 'put ana 3' 'put bob 5'                       # both or none",
            "raft txn 'if ana = 4' 'put ana 3' 'put bob 5'          # only if ana is 4",
            "raft txn 'if lock missing' 'put lock me' else 'get lock'")
    {
        Add(_statements);
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var statements = line.GetValue(_statements) is { Length: > 0 } typed ? typed : await StandardInput(cancel);
        var body = JsonSerializer.SerializeToUtf8Bytes(Read(statements), TransactionJson.Bodies.TransactionBody);
        using var cluster = Cluster(line);
        var answer = await cluster.Write(HttpMethod.Post, "/v1/txn", body, null, cancel);
        if (!answer.Ok)
            return Fail(line, answer);
        var done = answer.Read(TransactionJson.Bodies.TransactionAnswerBody);
        if (WantsJson(line))
            WriteJson(line, answer);
        else
            Write(line.InvocationConfiguration.Output, done);
        if (!done.Succeeded && !WantsJson(line))
            WriteError(line, "A condition does not hold.");
        return done.Succeeded ? ExitCode.Done : ExitCode.NotFound;
    }

    /// <summary>Reads the statements.</summary>
    /// <exception cref="UsageException">One of them is not valid.</exception>
    internal static TransactionBody Read(IReadOnlyList<string> statements)
    {
        var conditions = new List<ConditionBody>();
        var (then, other) = (new List<OperationBody>(), new List<OperationBody>());
        var isElse = false;
        foreach (var statement in statements.Where(statement => statement.Trim().Length > 0))
        {
            var words = ShellWords.Split(statement, 4, out var isOpen);
            if (isOpen)
                throw new UsageException($"'{statement}': a quote is not closed");
            if (words is ["else"] && !isElse)
                isElse = true;
            else if (!isElse && Condition(words) is { } condition)
                conditions.Add(condition);
            else
                (isElse ? other : then).Add(Operation(words, statement));
        }

        return then.Count + other.Count == 0
            ? throw new UsageException($"No statement changes or reads a key. {Statements}.")
            : new TransactionBody(conditions, then, other);
    }

    private static ConditionBody? Condition(IReadOnlyList<string> words) => words switch
    {
        ["if", var key, "exists"] => new ConditionBody(key, Exists: true),
        ["if", var key, "missing"] => new ConditionBody(key, Exists: false),
        ["if", var key, "=", var value] => new ConditionBody(key, Value: value),
        ["if", var key, "!=", var value] => new ConditionBody(key, Value: value, Is: "!="),
        ["if", var key, "at", var index] when long.TryParse(index, out var at) && at >= 0 =>
            new ConditionBody(key, Index: at),
        _ => null,
    };

    private static OperationBody Operation(IReadOnlyList<string> words, string statement) => words switch
    {
        ["put", var key, var value] => new OperationBody(Put: key, Value: value),
        ["put", var key, ..] when words.Count == 4 => new OperationBody(Put: key, Value: $"{words[2]} {words[3]}"),
        ["get", var key] => new OperationBody(Get: key),
        ["list", var prefix] => new OperationBody(List: prefix),
        ["delete", var key] => new OperationBody(Delete: key),
        ["delete-prefix", var prefix] => new OperationBody(DeletePrefix: prefix),
        _ => throw new UsageException($"'{statement}' is not a statement. {Statements}."),
    };

    private static void Write(TextWriter output, TransactionAnswerBody done)
    {
        foreach (var item in done.Results.SelectMany(result => result.Items ?? []))
            output.WriteLine($"{TerminalText.Plain(item.Key)}\t{Value(item)}");
        if (done.Succeeded)
            output.WriteLine($"done at {done.Index}");
    }

    private static string Value(ItemBody item) => item.Value is { } text
        ? TerminalText.Plain(text)
        : $"({ValueText.Bytes(null, item.ValueBase64).Length} bytes)";

    private static async Task<string[]> StandardInput(CancellationToken cancel)
    {
        if (!Console.IsInputRedirected)
            throw new UsageException($"STATEMENT is missing. {Statements}.");
        using var input = new StreamReader(Console.OpenStandardInput(), Encoding.UTF8);
        return (await input.ReadToEndAsync(cancel)).Split('\n', StringSplitOptions.TrimEntries);
    }
}
