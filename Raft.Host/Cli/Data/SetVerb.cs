using System.CommandLine;
using System.Text;
using Raft.Actors.Machines;
using Raft.Host.Configuration;

namespace Raft.Host.Cli;

/// <summary><c>raft set KEY VALUE</c>.</summary>
internal sealed class SetVerb : ClientVerb
{
    private readonly Argument<string> _key = new("KEY") { Description = "The key to write" };

    private readonly Argument<string?> _value = new("VALUE")
    {
        Description = "The value (default: read from standard input)",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<long?> _ifIndex = new("--if-index")
    {
        Description = "Write only if the last write of the key is at this index; 0: only if there is no such key",
        HelpName = "N",
    };

    private readonly Option<string?> _timeToLive = new("--ttl")
    {
        Description = "The key expires after this time, such as 30s",
        HelpName = "TIME",
    };

    public SetVerb()
        : base(
            "set",
            "Write a key. Returns when a majority of the nodes has it on disk.",
            "raft set ana 4                  # prints: ana set to 4",
            "raft set photo < cat.jpg        # any bytes, up to 1 MiB",
            "raft set lock me --if-index 0   # only if there is no such key; else exit code 1",
            "raft set job me --ttl 30s       # the key expires",
            "raft set n -- -5                # a value that looks like an option")
    {
        Add(_key);
        Add(_value);
        Add(_ifIndex);
        Add(_timeToLive);
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var key = line.GetValue(_key)!;
        var text = line.GetValue(_value);
        TypedText.CheckArguments(key, text);
        var value = text is null ? await StandardInput(cancel) : Encoding.UTF8.GetBytes(text);
        using var cluster = Cluster(line);
        var answer = await cluster.Write(
            HttpMethod.Put, PathOf(key) + Parameters(line), value, null, cancel);
        return Report(line, answer, output => output.WriteLine(
            text is null ? $"{key} set ({value.Length} bytes)" : $"{key} set to {text}"));
    }

    private string Parameters(ParseResult line)
    {
        var ifIndex = line.GetValue(_ifIndex);
        if (ifIndex < 0)
            throw new UsageException("--if-index must not be negative.");
        string?[] parameters =
        [
            ifIndex is null ? null : $"ifIndex={ifIndex}",
            line.GetValue(_timeToLive) is { } time ? $"ttl={Uri.EscapeDataString(time)}" : null,
        ];
        var given = string.Join('&', parameters.Where(parameter => parameter is not null));
        return given.Length == 0 ? "" : $"?{given}";
    }

    private static Task<byte[]> StandardInput(CancellationToken cancel) => Console.IsInputRedirected
        ? TypedText.StandardInput(KeyValueLimits.MaxValueBytes, "value", cancel)
        : throw new UsageException("VALUE is missing: add it, or send it on standard input.");
}
