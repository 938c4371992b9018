using System.Text.Json;
using Raft.Host.Audit;
using Raft.Host.Security;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>The audit log.</summary>
public sealed class AuditSpecs : IDisposable
{
    private const string Admin = "admin-0123456789", Ana = "ana-0123456789abcdef";

    private readonly TempFolder _folder = TempFolder.Create("audit");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Each_request_has_a_line_with_user_action_address_and_result_and_never_a_value()
    {
        var records = await Record(reads: true, async server =>
        {
            await server.Send("PUT", "/v1/kv/orders/ana/1", Ana, ("X-Value", "secret"));
            await server.Send("GET", "/v1/kv/orders/ana/1", Ana);
            await server.Send("PUT", "/v1/kv/orders/bob/1", Ana);
            await server.Send("GET", "/v1/kv?prefix=orders/", Ana);
            await server.Send("GET", "/v1/kv/none", "a-wrong-0123456789");
            await server.Send("GET", "/health/live");
            await server.Send("DELETE", "/v1/users/ana", Admin);
            await server.Send("PUT", "/v1/kv/a?ifIndex=77", Admin);
        });

        AreInAnyOrder(
            [
                "ana 127.0.0.1 PUT /v1/kv/orders/ana/1 200 done put orders/ana/1",
                "ana 127.0.0.1 GET /v1/kv/orders/ana/1 200 done",
                "ana 127.0.0.1 PUT /v1/kv/orders/bob/1 403 denied put orders/bob/1",
                "ana 127.0.0.1 GET /v1/kv?prefix=orders/ 200 done",
                " 127.0.0.1 GET /v1/kv/none 401 denied",
                "admin token 2e7be159 127.0.0.1 DELETE /v1/users/ana 200 done remove user ana",
                "admin token 2e7be159 127.0.0.1 PUT /v1/kv/a 409 refused put a",
            ],
            records.Select(Text));
    }

    [Fact]
    public async Task A_setting_omits_reads_except_backups_and_refused_requests()
    {
        var records = await Record(reads: false, async server =>
        {
            await server.Send("GET", "/v1/kv/orders/ana/1", Admin);
            await server.Send("GET", "/v1/kv/none", Ana);
            await server.Send("GET", "/v1/users", Admin);
            await server.Send("PUT", "/v1/kv/a", Admin);
        });

        AreInAnyOrder(
            ["GET /v1/kv/none", "GET /v1/users", "PUT /v1/kv/a"],
            records.Select(line => $"{line.Method} {line.Path}"));
    }

    [Fact]
    public async Task Requests_without_a_token_cannot_fill_the_audit_files()
    {
        var records = await Record(reads: true, async server =>
        {
            for (var i = 0; i < 100; i++)
                await server.Send("GET", "/v1/kv/none");
        });

        Assert.InRange(records.Count, 10, 60);
    }

    [Fact]
    public async Task Files_have_a_limit_in_size_and_number_and_the_newest_lines_stay()
    {
        await using (var log = new AuditLog(new AuditSettings(_folder, true, 1000, 3), Assert.Fail))
        {
            for (var i = 0; i < 100; i++)
                await log.Add(new AuditLine(DateTime.UnixEpoch, Path: $"{i}"));
        }
        await using (var again = new AuditLog(new AuditSettings(_folder, true, 1000, 3), Assert.Fail))
            await again.Add(new AuditLine(DateTime.UnixEpoch, Path: "100"));

        var files = Directory.GetFiles(_folder).Select(file => Path.GetFileName(file)).Order(StringComparer.Ordinal);
        Assert.Equal(["audit.1.jsonl", "audit.2.jsonl", "audit.jsonl"], files);
        Assert.All(Directory.GetFiles(_folder), file => Assert.InRange(new FileInfo(file).Length, 1, 1000));
        Assert.Equal("100", Lines("audit.jsonl")[^1].Path);
        Assert.Equal(
            int.Parse(Lines("audit.1.jsonl")[^1].Path!, null) + 1, int.Parse(Lines("audit.jsonl")[0].Path!, null));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task After_logrotate_the_next_line_is_in_a_new_file(bool truncates)
    {
        if (OperatingSystem.IsWindows())
            return;                     // there no other program can change the open file
        var file = Path.Combine(_folder, AuditLog.FileName);
        await using (var log = new AuditLog(new AuditSettings(_folder, true, 1000, 3), Assert.Fail))
        {
            await log.Add(new AuditLine(DateTime.UnixEpoch, Path: "1"));
            await Wait.Until(
                "the line is written", () => Task.FromResult(File.Exists(file) && new FileInfo(file).Length > 0));
            if (truncates)
                await new FileStream(file, FileMode.Truncate, FileAccess.Write, FileShare.ReadWrite).DisposeAsync();
            else
                File.Delete(file);
            await log.Add(new AuditLine(DateTime.UnixEpoch, Path: "2"));
        }

        Assert.Equal("2", Assert.Single(Lines(AuditLog.FileName)).Path);
    }

    [Fact]
    public async Task Lines_that_cannot_be_written_are_counted_and_reported_once()
    {
        var folder = Path.Combine(_folder, "taken");
        await File.WriteAllTextAsync(folder, "a file is where the folder should be");
        var problems = new List<string>();
        var log = new AuditLog(new AuditSettings(folder, true, 1000, 3), problem =>
        {
            problems.Add(problem);
            if (problems.Count == 1)
                File.Delete(folder);
        });

        await log.Add(new AuditLine(DateTime.UnixEpoch, Path: "1"));
        await log.Add(new AuditLine(DateTime.UnixEpoch, Path: "2"));
        await log.DisposeAsync();

        Assert.Single(problems);
        Assert.Equal([(1L, null), (null, "2")], Lines("taken/audit.jsonl").Select(line => (line.Lost, line.Path)));
    }

    private async Task<IReadOnlyList<AuditLine>> Record(bool reads, Func<SecuredServer, Task> use)
    {
        var users = new LocalUsers();
        users.Add("ana", Ana, "read orders/", "write orders/ana/");
        await using (var log = new AuditLog(new AuditSettings(_folder, reads, 1 << 20, 2), Assert.Fail))
        {
            await using var server = await SecuredServer.Start(
                settings => settings with { Tokens = AccessTokens.None.With(Right.Admin, Admin) },
                users.Administration, log);
            await server.Send("PUT", "/v1/kv/orders/ana/1", Admin);
            await use(server);
        }
        var lines = Lines("audit.jsonl").ToList();
        lines.RemoveAt(lines.FindIndex(line => Text(line).StartsWith("admin", StringComparison.Ordinal)
            && line.Path == "/v1/kv/orders/ana/1" && line.Method == "PUT"));
        return lines;
    }

    // A line is written after its response, so the next request can overtake it.
    private static void AreInAnyOrder(string[] expected, IEnumerable<string> lines) =>
        Assert.Equal(expected.Order(StringComparer.Ordinal), lines.Order(StringComparer.Ordinal));

    private AuditLine[] Lines(string file) =>
    [
        .. File.ReadAllLines(Path.Combine(_folder, file)).Select(
            line => JsonSerializer.Deserialize(line, AuditJson.Lines.AuditLine)!),
    ];

    private static string Text(AuditLine line) =>
        $"{line.Who} {line.From} {line.Method} {line.Path} {line.Status} {line.Outcome} {line.Change}".TrimEnd();
}
