using System.Net.Sockets;
using System.Text;
using Raft.Host.Api;
using Raft.Host.Output;

namespace Raft.Host.Course.Classic;

/// <summary>
/// The client of the course's key-value store: it sends each line to one node, until an empty line ends it.
/// </summary>
/// <param name="input">The user's lines.</param>
/// <param name="output">The terminal.</param>
/// <param name="echo">Whether to print the user's lines, because no terminal shows them.</param>
internal sealed class ClassicShell(TextReader input, TextWriter output, bool echo)
{
    private const int MaxAnswerBytes = 1024;

    /// <summary>Sends the lines to a node, and prints its answers.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> Run(Socket node, CancellationToken cancel)
    {
        var buffer = new byte[MaxAnswerBytes];
        while (true)
        {
            await output.WriteAsync("[*] Type your message:\n>> ", cancel);
            await output.FlushAsync(cancel);
            var line = await Task.Run(input.ReadLine, cancel).WaitAsync(cancel);
            if (echo)
                await output.WriteLineAsync(line, cancel);
            if (string.IsNullOrWhiteSpace(line))
                return Close(ExitCode.Done);
            output.WriteLine($"[*] Sending: {line}");
            await node.SendAsync(Encoding.UTF8.GetBytes(line), SocketFlags.None, cancel);
            var length = await node.ReceiveAsync(buffer, SocketFlags.None, cancel);
            if (length == 0)
                return Close(ExitCode.Unavailable);
            output.WriteLine($"[*] Received:\n{TerminalText.Escape(Encoding.UTF8.GetString(buffer, 0, length))}");
        }
    }

    private int Close(int code)
    {
        output.WriteLine("[*] Closing socket");
        return code;
    }
}
