using System.Net;
using System.Net.Sockets;
using Raft.Actors.Remoting;

namespace Raft.Specs.InProcess.Runtime.Remoting;

/// <summary>The reads of a connection that stays out of .NET's event loop, on real sockets.</summary>
public sealed class PeerStreamSpecs : IDisposable
{
    // Sockets have no virtual time. Only a failing spec waits this long.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    private readonly Socket _peer = new(SocketType.Stream, ProtocolType.Tcp);
    private readonly PeerStream _stream;
    private readonly byte[] _buffer = new byte[1];

    public PeerStreamSpecs()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        _peer.Connect(server.LocalEndpoint);
        _stream = new PeerStream(server.AcceptSocket(), expectsThread: true);
    }

    [Fact]
    public async Task A_read_at_the_start_waits_for_its_bytes_or_its_cancellation()
    {
        using var limit = new CancellationTokenSource();
        var cancelled = _stream.ReadAsync(_buffer, limit.Token).AsTask();
        await limit.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled.WaitAsync(MaxWait));

        var reading = _stream.ReadAsync(_buffer).AsTask();
        _peer.Send([42]);

        Assert.Equal((1, (byte)42), (await reading.WaitAsync(MaxWait), _buffer[0]));
    }

    [Fact]
    public async Task Closing_ends_the_read_of_a_thread_and_loses_nothing_that_was_sent()
    {
        var hasRead = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var reading = Task.Factory.StartNew(
            () =>
            {
                while (_stream.Read(_buffer.AsSpan()) > 0)
                    hasRead.SetResult();
            },
            TaskCreationOptions.LongRunning);
        _peer.Send([1]);
        await hasRead.Task.WaitAsync(MaxWait);

        await _stream.WriteAsync(new byte[] { 42 });
        await _stream.DisposeAsync();

        Assert.True(await Record.ExceptionAsync(() => reading.WaitAsync(MaxWait)) is not { } end
            || PeerConnection.IsLost(end));
        var got = new byte[2];
        Assert.Equal((1, 0, (byte)42), (_peer.Receive(got), _peer.Receive(got), got[0]));
    }

    public void Dispose()
    {
        _stream.Dispose();
        _peer.Dispose();
    }
}
