using System.CommandLine;
using System.Text;
using System.Text.Json;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Output;

namespace Raft.Host.Cli;

/// <summary><c>raft txn STATEMENT…</c>.</summary>
internal sealed class TxnVerb : ClientVerb
{
    // Twice the largest body of a transaction, for an input in UTF-16.
    private const int MaxInputBytes = 6 << 20;

    private readonly Argument<string[]> _statements = new("STATEMENT")
    {
        Description = $"{TxnStatements.Forms}. VALUE is the rest of the statement. Without arguments: one on each "
            + "line of standard input. The JSON of POST /v1/txn works too",
        Arity = ArgumentArity.ZeroOrMore,
    };

    public TxnVerb()
        : base(
            "txn",
            "Change several keys together, or none of them. Exit code 1 if a condition does not hold.",
            "raft txn \"put ana 3\" \"put bob 5\"                       # both or none",
            "raft txn \"if ana = 4\" \"put ana 3\" \"put bob 5\"          # only if ana is 4",
            "raft txn \"if lock missing\" \"put-ttl 30s lock me\" else \"get lock\"")
    {
        Add(_statements);
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var body = await BodyOf(line, line.GetValue(_statements) ?? [], cancel);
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

    private static async Task<byte[]> BodyOf(ParseResult line, string[] arguments, CancellationToken cancel)
    {
        TypedText.CheckArguments(arguments);
        if (arguments.Length == 0 && !Console.IsInputRedirected)
            throw new UsageException($"STATEMENT is missing. {TxnStatements.Forms}.");
        var input = arguments.Length == 0
            ? TypedText.Of(await TypedText.StandardInput(MaxInputBytes, "input", cancel))
            : null;
        if ((arguments is [var only] ? only : input)?.TrimStart() is ['{', ..] json)
            return Encoding.UTF8.GetBytes(json);
        var statements = input?.Split('\n').Select(one => one.Trim(' ', '\t', '\r')) ?? arguments;
        return JsonSerializer.SerializeToUtf8Bytes(
            TxnStatements.Read(statements, warning => WriteError(line, warning)),
            TransactionJson.Bodies.TransactionBody);
    }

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
}
