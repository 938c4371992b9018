using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Raft.Host.Audit;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Security;
using Raft.Host.Store;
using Raft.Host.Users;
using Raft.Specs.InProcess.Host.Fixtures;
using Raft.Specs.InProcess.Host.Security;

namespace Raft.Specs.InProcess.Host.Store;

/// <summary>A node with users, an audit log and a small budget for responses, and a client for all protocols.</summary>
public abstract class ServiceFixture : IAsyncLifetime
{
    protected const int BudgetBytes = 16 << 20;

    private readonly TempFolder _folder = TempFolder.Create("service");
    private bool _isStopped;

    protected static string Admin => TokenOf("admin");

    /// <summary>The token of a user who may read and write below <c>a/</c>.</summary>
    protected static string Ana => TokenOf("ana");

    internal FakeNode Node { get; private set; } = null!;

    internal ThreeProtocols Client { get; private set; } = null!;

    internal MemoryBudget Responses { get; } = new(BudgetBytes, smallBytes: MemoryBudget.SmallBytes);

    private AuditLog Log { get; set; } = null!;

    public async Task InitializeAsync()
    {
        Log = new AuditLog(new AuditSettings(_folder, Reads: false, 64 << 20, 1), Assert.Fail);
        Node = await FakeNode.Start(
            tokens: AccessTokens.None.With(Right.Admin, Admin), audit: Log, responses: Responses);
        Node.Users.Add("ana", Ana, "write a/");
        Client = new ThreeProtocols(Node.Address);
    }

    public async Task DisposeAsync()
    {
        await Stop();
        _folder.Dispose();
    }

    /// <summary>Replaces the node by one with TLS. <see cref="Client"/> has no certificate.</summary>
    /// <param name="tls">The certificates.</param>
    /// <param name="clients">The lines of <c>raft.host.http.tls.clients</c>.</param>
    internal async Task Secure(MutualTls tls, string clients)
    {
        Client.Dispose();
        await Node.DisposeAsync();
        Node = await FakeNode.Start(
            tokens: AccessTokens.None.With(Right.Admin, Admin), audit: Log, responses: Responses,
            change: settings => tls.Secure(settings, clients));
        Node.Users.Add("ana", Ana, "write a/");
        Client = tls.Client(Node.Address, null);
    }

    protected static string TokenOf(string user) => $"{user}-0123456789abcdef";

    protected static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    /// <summary>Adds a user with a role that has one permission.</summary>
    protected void AddUser(string name, bool read, bool write, string key, string? end)
    {
        Node.Users.Add(name, TokenOf(name));
        Node.Users.Do(new UserCommand.AddRole(name));
        Node.Users.Do(new UserCommand.Permit(name, new KeyPermission(
            read, write, Encoding.UTF8.GetBytes(key), end is null ? null : Encoding.UTF8.GetBytes(end))));
        Node.Users.Do(new UserCommand.GiveRole(name, name));
    }

    protected Task Put(string key, int bytes = 1, long lease = 0) => Client.Must<PutResponse>(
        "Put", new PutRequest { Key = Bytes(key), Value = Bytes(new string('v', bytes)), Lease = lease }, Admin);

    protected Task Grant(long lease) =>
        Client.Must<LeaseGrantResponse>("LeaseGrant", new LeaseGrantRequest { ID = lease, TTL = 600 }, Admin);

    /// <summary>Stops the node, and returns its audit log.</summary>
    internal async Task<AuditLine[]> Audit()
    {
        await Stop();
        return [.. (await File.ReadAllLinesAsync(Path.Combine(_folder, AuditLog.FileName))).Select(
            line => JsonSerializer.Deserialize(line, AuditJson.Lines.AuditLine)!)];
    }

    private async Task Stop()
    {
        if (_isStopped)
            return;
        _isStopped = true;
        Client.Dispose();
        await Node.DisposeAsync();
        await Log.DisposeAsync();
    }
}
