declare module 'jks-js/lib/keystore/PKCS12Parser.js' {
  export default class PKCS12Parser {
    constructor(content: Buffer, password: string);
    parse(): object[];
    toPem(bags: readonly object[]): Record<string, object>;
  }
}
