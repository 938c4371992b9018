using System.CommandLine;
using System.Net.Sockets;
using Raft.Actors.Protocol;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Course.Classic;
using Raft.Host.Nodes;
using Raft.Host.Output;
using Raft.Host.Shell;

namespace Raft.Host.Cli;

/// <summary><c>raft shell</c>: a prompt for people, and lines on standard input for scripts.</summary>
internal sealed class ShellVerb : ClientVerb
{
    // How long a user waits for Tab.
    private static readonly TimeSpan TabTimeout = TimeSpan.FromMilliseconds(700);

    private readonly Option<bool> _noForward = new("--no-forward")
    {
        Description = "Send requests to the first node only; if it is not the leader, it names the leader",
    };

    private readonly Option<string?> _classic = new("--classic")
    {
        Description = "Use the text protocol of a course's key-value store; the node needs raft.host.classic",
        HelpName = "HOST:PORT",
    };

    public ShellVerb()
        : base(
            "shell",
            "Type commands at a prompt: get, set, delete, show and status. Arrow keys edit the line and show earlier "
                + "ones, Tab completes commands and keys, Ctrl-D exits the shell. Without a terminal it reads commands "
                + "from standard input, and the exit code is that of the first command that failed.",
            "raft shell",
            "raft shell --nodes 127.0.0.1:8002 --no-forward   # this node only",
            "echo 'get ana' | raft shell     # prints: GET response: 4",
            "raft shell < commands.txt       # one response for each line",
            "raft shell --classic localhost:10000   # an empty line ends it")
    {
        Add(_noForward);
        Add(_classic);
    }

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        if (line.GetValue(_classic) is { } address)
            return await Classic(line, address);
        var noForward = line.GetValue(_noForward);
        using var cluster = noForward ? FirstNode(line) : Cluster(line);
        var session = new ShellSession(cluster, noForward, WantsJson(line), line.InvocationConfiguration.Output);
        var prompt = noForward ? $"{Nodes(line)[0].Authority}> " : "raft> ";
        return Console.IsInputRedirected || !IsTerminal(line) || !Terminal.Out.Profile.Capabilities.Ansi
            ? await ReadLines(session, Console.IsInputRedirected ? "" : prompt, line.InvocationConfiguration.Output)
            : await RunPrompt(session, prompt, line.InvocationConfiguration.Output);
    }

    private static async Task<int> Classic(ParseResult line, string address)
    {
        var server = MemberRules.EndPoint(address)
            ?? throw new UsageException($"--classic {address}: must be HOST:PORT, such as localhost:10000");
        using var stop = new StopSignals();
        using var node = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await node.ConnectAsync(server, stop.Token);
            var shell = new ClassicShell(Console.In, line.InvocationConfiguration.Output, Console.IsInputRedirected);
            return await shell.Run(node, stop.Token);
        }
        catch (SocketException broken)
        {
            WriteError(line, $"{address}: {broken.Message}");
            return ExitCode.Unavailable;
        }
        catch (OperationCanceledException) when (stop.Token.IsCancellationRequested)
        {
            return ExitCode.Interrupted;
        }
    }

    /// <summary>Runs each line of the input until its end.</summary>
    private static async Task<int> ReadLines(ShellSession session, string prompt, TextWriter output)
    {
        using var stop = new StopSignals();
        var stopped = Task.Delay(Timeout.Infinite, stop.Token);
        var result = ExitCode.Done;
        while (true)
        {
            output.Write(prompt);
            await output.FlushAsync(CancellationToken.None);
            var next = Task.Run(TypedText.ReadLine);
            if (await Task.WhenAny(next, stopped) == stopped)
                return ExitCode.Interrupted;
            if (await next is not { } text)
                return result;
            try
            {
                if (await session.Run(text, stop.Token) is not { } code)
                    return result;
                result = result == ExitCode.Done ? code : result;
            }
            catch (OperationCanceledException) when (stop.Token.IsCancellationRequested)
            {
                return ExitCode.Interrupted;
            }
        }
    }

    /// <summary>
    /// Runs the lines that a user types. During typing Ctrl-C is a key. During a command it ends the wait for the
    /// answer.
    /// </summary>
    private static async Task<int> RunPrompt(ShellSession session, string prompt, TextWriter output)
    {
        output.WriteLine("Type help for the commands, Ctrl-D to end.");
        var reader = new LineReader(
            prompt, () => Console.ReadKey(intercept: true), output, () => Console.WindowWidth,
            text => Complete(session, text));
        while (true)
        {
            Console.TreatControlCAsInput = true;
            var text = await reader.Read();
            Console.TreatControlCAsInput = false;
            if (text is null)
                return ExitCode.Done;
            using var stop = new StopSignals();
            try
            {
                if (await session.Run(text, stop.Token) is null)
                    return ExitCode.Done;
            }
            catch (OperationCanceledException) when (stop.Token.IsCancellationRequested)
            {
                output.WriteLine("stopped waiting; the cluster may still execute the request");
            }
        }
    }

    private static async Task<Completion> Complete(ShellSession session, string text)
    {
        using var timeout = new CancellationTokenSource(TabTimeout);
        try
        {
            return await session.Complete(text, timeout.Token);
        }
        catch (OperationCanceledException)
        {
            return new Completion(text.Length, []);
        }
    }
}
