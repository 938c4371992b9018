using System.CommandLine;
using Raft.Host.Api;

namespace Raft.Host.Cli;

/// <summary><c>raft get KEY</c>: prints only the value, on standard output.</summary>
internal sealed class GetVerb : ClientVerb
{
    private readonly Argument<string> _key = new("KEY") { Description = "The key to read" };
    private readonly Consistency _consistency = new();
    private readonly Option<bool> _raw = new("--raw")
    {
        Description = "Print the bytes of the value and no line end",
    };

    public GetVerb()
        : base(
            "get",
            "Read a key and print its value. Exit code 1 if there is no such key.",
            "raft get ana                    # prints 4",
            "raft get ana --json             # with the index and term of its last write",
            "raft get ana --consistency stale --max-staleness 2s   # from a node that may be behind, but not by more",
            "raft get photo --raw > cat.jpg  # the bytes unchanged")
    {
        Add(_key);
        _consistency.AddTo(this);
        Add(_raw);
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        using var cluster = Cluster(line);
        var answer = await cluster.Get(PathOf(line.GetValue(_key)!) + _consistency.Query(line), cancel);
        return Report(line, answer, _ => Print(line, answer.Read(ApiJson.Bodies.ItemBody), line.GetValue(_raw)));
    }

    private static void Print(ParseResult line, ItemBody item, bool raw)
    {
        if (item.Value is { } text && !raw)
        {
            line.InvocationConfiguration.Output.WriteLine(text);
            return;
        }
        var bytes = ValueText.Bytes(item.Value, item.ValueBase64);
        if (!raw && IsTerminal(line))
        {
            WriteError(line, $"the value is not text and has {bytes.Length} bytes: use --raw to write them");
            return;
        }
        // Binary values are written as bytes; a text writer would change them.
        using var output = Console.OpenStandardOutput();
        output.Write(bytes);
    }
}
