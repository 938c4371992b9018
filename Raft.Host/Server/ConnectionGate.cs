using System.Diagnostics;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Raft.Host.Store;

namespace Raft.Host.Server;

/// <summary>
/// Limits the number of connections, in total and per address. Above a limit a new connection replaces the one that is
/// idle for the longest time. If none is idle, its requests get 503, except health checks. Only connections far above
/// the limit are closed without an answer.
/// </summary>
/// <param name="most">The most connections that are served.</param>
/// <param name="mostOfOne">
/// The limit for one address while less than half of the connections are free; by default none.
/// </param>
internal sealed class ConnectionGate(int most, int mostOfOne = int.MaxValue)
{
    // The buffers and objects of a connection with TLS and a small request.
    private const int ConnectionBytes = 32 * 1024;

    // Connections leave room for their calls.
    private const int ConnectionEighths = 7;

    private readonly Dictionary<IPAddress, Client> _clients = [];
    private int _served, _refused;

    /// <summary>The memory that served connections count in.</summary>
    public MemoryBudget Memory { get; init; } = new(long.MaxValue / 2);

    /// <summary>The most open connections, with those whose requests get 503.</summary>
    public int MostSockets => most + Spare(most);

    /// <summary>Wraps each connection.</summary>
    public ConnectionDelegate Count(ConnectionDelegate next) => async connection =>
    {
        using var memory = Memory.For((connection.RemoteEndPoint as IPEndPoint)?.Address);
        var open = new OpenConnection(connection, memory);
        if (!Enter(open))
        {
            connection.Abort();
            return;
        }
        connection.Items[typeof(OpenConnection)] = open;
        try
        {
            await next(connection);
        }
        finally
        {
            Leave(open);
        }
    };

    /// <summary>Wraps each request.</summary>
    /// <param name="context">The request.</param>
    /// <param name="next">Serves it.</param>
    /// <param name="refuse">Answers it if its connection is above a limit.</param>
    public static Task Check(HttpContext context, RequestDelegate next, Func<HttpContext, Limit, Task> refuse)
    {
        if (context.Features.Get<IConnectionItemsFeature>()?.Items.TryGetValue(typeof(OpenConnection), out var item)
            is not true || item is not OpenConnection connection)
            return next(context);
        if (!connection.Begin())
        {
            context.Abort();
            return Task.CompletedTask;
        }
        context.Response.OnCompleted(connection.Ended);
        return connection.Over is { } limit && !ProbePaths.Has(context.Request.Path)
            ? refuse(context, limit)
            : next(context);
    }

    private static int Spare(int bound) => Math.Clamp(bound / 8, 4, 1024);

    /// <summary>Counts a connection; returns false if it must be closed at once.</summary>
    private bool Enter(OpenConnection connection)
    {
        lock (_clients)
        {
            if (!_clients.TryGetValue(connection.Address, out var client))
                _clients.Add(connection.Address, client = new Client());
            if (IsOver(client))
                MakeRoom(client.Served);
            else if (_served >= most)
                MakeRoom(_clients.Values.SelectMany(other => other.Served));
            connection.Over = IsOver(client) ? Limit.ConnectionsOfAddress
                : _served >= most ? Limit.Connections
                : Reserve(connection, client) ? null : Limit.ConnectionMemory;
            if (connection.Over is null)
            {
                client.Served.Add(connection);
                _served++;
                return true;
            }
            var hasRoom = client.Refused < Spare(mostOfOne)
                && _refused < Spare((int)Math.Min(int.MaxValue, Memory.MostOfOne / ConnectionBytes));
            if (hasRoom)
                (client.Refused, _refused) = (client.Refused + 1, _refused + 1);
            else if (client is { Served.Count: 0, Refused: 0 })
                _clients.Remove(connection.Address);
            return hasRoom;
        }
    }

    private bool Reserve(OpenConnection connection, Client client)
    {
        // One address alone cannot cause the end of the connections of others.
        return Fits() || FitsInPlaceOf(client.Served)
            || (Memory.Used > Memory.MostOfOne && FitsInPlaceOf(_clients.Values.SelectMany(all => all.Served)));

        bool Fits() => connection.Memory.ResizeWithin(ConnectionEighths, ConnectionBytes);

        bool FitsInPlaceOf(IEnumerable<OpenConnection> idle)
        {
            MakeRoom(idle);
            return Fits();
        }
    }

    private bool IsOver(Client client) => client.Served.Count >= mostOfOne && _served >= most / 2;

    private void MakeRoom(IEnumerable<OpenConnection> among)
    {
        if (among.Where(connection => connection.IsIdle).MinBy(connection => connection.IdleSince) is { } longest
            && longest.Close())
            Remove(longest);
    }

    private void Leave(OpenConnection connection)
    {
        lock (_clients)
        {
            _refused -= connection.Over is null ? 0 : 1;
            if (connection.Over is null)
                Remove(connection);
            else
                _clients[connection.Address].Refused--;
            if (_clients.TryGetValue(connection.Address, out var client) && client is { Served.Count: 0, Refused: 0 })
                _clients.Remove(connection.Address);
        }
    }

    // Called twice for a connection that another one replaced: when it is closed, and when it has ended.
    private void Remove(OpenConnection connection)
    {
        connection.Memory.Dispose();
        if (_clients.TryGetValue(connection.Address, out var client) && client.Served.Remove(connection))
            _served--;
    }

    /// <summary>The connections of one address.</summary>
    private sealed class Client
    {
        public HashSet<OpenConnection> Served { get; } = [];

        public int Refused { get; set; }
    }

    private sealed class OpenConnection(ConnectionContext connection, MemoryBudget.Share memory)
    {
        private const int Closed = -1;

        private int _requests;
        private Func<Task>? _ended;

        /// <summary><see cref="End"/>, made once for all requests.</summary>
        public Func<Task> Ended => _ended ??= End;

        public IPAddress Address => memory.From;

        public MemoryBudget.Share Memory => memory;

        /// <summary>The limit that refuses its requests, or null.</summary>
        public Limit? Over { get; set; }

        public bool IsIdle => Volatile.Read(ref _requests) == 0;

        public long IdleSince { get; private set; } = Stopwatch.GetTimestamp();

        /// <summary>A request begins; false when the connection was closed before.</summary>
        public bool Begin()
        {
            for (var before = Volatile.Read(ref _requests); before != Closed;)
            {
                var found = Interlocked.CompareExchange(ref _requests, before + 1, before);
                if (found == before)
                    return true;
                before = found;
            }
            return false;
        }

        private Task End()
        {
            IdleSince = Stopwatch.GetTimestamp();
            Interlocked.Decrement(ref _requests);
            return Task.CompletedTask;
        }

        /// <summary>Closes it, unless a request has begun meanwhile.</summary>
        public bool Close()
        {
            if (Interlocked.CompareExchange(ref _requests, Closed, 0) != 0)
                return false;
            connection.Abort(new ConnectionAbortedException("another connection takes its place"));
            return true;
        }
    }
}
